// The parts of AWS's SDK that find credentials. scripts/build-aws.ts bundles them separately, and only aws-profiles.ts loads them.
export { fromHttp } from '@aws-sdk/credential-provider-http'
export { fromIni } from '@aws-sdk/credential-provider-ini'
export { fromTokenFile } from '@aws-sdk/credential-provider-web-identity'
export { parseKnownFiles } from '@smithy/core/config'
export { fromInstanceMetadata } from '@smithy/credential-provider-imds'
