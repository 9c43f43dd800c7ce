// The environment variables with which programs in any language find a cluster.
import { speaksCeph } from '../src/datadir/ceph-files.ts'
import { type ClusterLayout, paths } from '../src/datadir/layout.ts'
import { s3Access } from './s3.ts'

export type Variables = Readonly<Record<string, string>>
type Environment = Readonly<Record<string, string | undefined>>

/** Returns the variables for the AWS SDKs and CLI, for Sepiola's commands and for Ceph's tools. */
export function variablesOf(dir: string, layout: ClusterLayout): Variables {
  const s3 = layout.rgws.length > 0 ? s3Access(dir, layout) : undefined
  return {
    SEPIOLA_DIR: dir,
    ...(speaksCeph(layout) ? { CEPH_CONF: paths.cephConf(dir) } : {}),
    ...(s3 && {
      AWS_ENDPOINT_URL: s3.endpoint,
      AWS_ENDPOINT_URL_S3: s3.endpoint,
      AWS_ACCESS_KEY_ID: s3.accessKeyId,
      AWS_SECRET_ACCESS_KEY: s3.secretAccessKey,
      AWS_REGION: s3.region,
      AWS_DEFAULT_REGION: s3.region,
    }),
    ...(s3?.caFile ? { AWS_CA_BUNDLE: s3.caFile } : {}),
  }
}

/** A developer's own AWS settings, which SDKs would prefer to the cluster's or combine with its keys. */
const CONFLICTING_VARIABLES = [
  'AWS_PROFILE',
  'AWS_DEFAULT_PROFILE',
  'AWS_SESSION_TOKEN',
  'AWS_SECURITY_TOKEN',
  'AWS_CREDENTIAL_EXPIRATION',
  'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS',
  'AWS_USE_FIPS_ENDPOINT',
  'AWS_USE_DUALSTACK_ENDPOINT',
]
const PROXIES = ['HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY'].flatMap((name) => [name, name.toLowerCase()])

/**
 * Returns the changes that point an environment at the cluster only. An undefined value removes the variable. If a proxy is set, the
 * endpoint is added to NO_PROXY.
 */
function changesOf(environment: Environment, variables: Variables): Environment {
  const endpoint = variables['AWS_ENDPOINT_URL']
  if (endpoint === undefined) return variables
  const rivals = CONFLICTING_VARIABLES.filter((name) => environment[name] !== undefined).map((name) => [name, undefined])
  const direct = [environment['no_proxy'] || environment['NO_PROXY'], new URL(endpoint).hostname.replace(/^\[|\]$/g, '')]
  const list = direct[0] === '*' ? '*' : direct.filter(Boolean).join(',')
  const hasProxy = PROXIES.some((name) => environment[name])
  return { ...Object.fromEntries(rivals), ...(hasProxy ? { NO_PROXY: list, no_proxy: list } : {}), ...variables }
}

/**
 * Points an environment, such as `process.env` or a copy for a child process, at the cluster. It also removes conflicting AWS variables.
 * @returns a function that restores the previous values.
 */
export function applyVariables(environment: Record<string, string | undefined>, variables: Variables): () => void {
  const assign = (values: Environment): void => {
    for (const [name, value] of Object.entries(values)) {
      if (value === undefined) delete environment[name]
      else environment[name] = value
    }
  }
  const changes = changesOf(environment, variables)
  const before = Object.fromEntries(Object.keys(changes).map((name) => [name, environment[name]]))
  assign(changes)
  return () => assign(before)
}
