// Finds the secrets of a start that look like placeholders. They cause only warnings, because earlier releases have accepted them.
import { placeholderWarnings } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from './options.ts'

/** The saved settings are checked, because a secret stays in effect when a later start does not give it. */
export function secretWarnings({ s3 }: ClusterLayout, { dashboard }: ClusterOptions): string[] {
  const { secretAccessKey, users = [], webhooks = [], openId = [] } = s3
  const secrets = [
    ["the root user's secret key (MINIO_ROOT_PASSWORD, --secret-key or secretKey)", secretAccessKey],
    ["the dashboard's password", typeof dashboard === 'object' ? dashboard.password : undefined],
    ...users.map((user) => [`the secret key of the user '${user.uid}'`, user.secretAccessKey]),
    ...webhooks.flatMap(({ id, endpoint, authToken }) => [
      [`a part of the URL of the webhook '${id}'`, endpoint],
      [`the auth token of the webhook '${id}'`, authToken],
    ]),
    ...openId.map((one) => [
      `the client secret of the OpenID client '${one.clientId}'`,
      'clientSecret' in one ? one.clientSecret : undefined,
    ]),
  ]
  return placeholderWarnings(Object.fromEntries(secrets))
}
