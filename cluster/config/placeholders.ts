// Finds the secrets of a start that look like placeholders.
import { placeholderWarnings } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import { gatewaySecretWarnings } from '../../src/rgw/gateway/placeholders.ts'
import type { ClusterOptions } from './options.ts'

/** The saved settings are checked, because a secret stays in effect when a later start does not give it. */
export function secretWarnings({ s3 }: ClusterLayout, { dashboard }: ClusterOptions): string[] {
  const users = s3.users?.map(({ uid, secretAccessKey }) => ({ uid, secretKey: secretAccessKey }))
  return [
    ...gatewaySecretWarnings({ ...s3, initialUser: { secretKey: s3.secretAccessKey }, users }),
    ...placeholderWarnings({ "the dashboard's password": typeof dashboard === 'object' ? dashboard.password : undefined }),
  ]
}
