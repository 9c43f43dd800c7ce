// The checks of the options of a cluster that are derived from the table of settings. They run before anything is written.
import { checkOptions, describeValue, type OptionTypes } from '../../../src/base/mod.ts'
import { type ClusterOptions, checkRange, DASHBOARD_OPTIONS, invalid } from '../options.ts'
import { checkS3Combination } from '../s3-settings.ts'
import { rangeOf, SETTING_ROWS, SETTINGS } from './table.ts'

export const CLUSTER_OPTIONS = Object.fromEntries(SETTING_ROWS.map(([name, { type }]) => [name, type])) as OptionTypes<ClusterOptions>

/** Checks the names and types of the options, and of the objects inside them. @returns the known options. @throws SepiolaError EINVAL. */
export function checkClusterOptions(given: ClusterOptions): ClusterOptions {
  const options = checkOptions(given, CLUSTER_OPTIONS)
  const { tls, s3Tls, dashboard, users } = options
  if (typeof tls === 'object') checkOptions(tls, { cert: 'string', key: 'string', ca: 'string' }, 'tls option')
  if (typeof s3Tls === 'object') checkOptions(s3Tls, { cert: 'string', key: 'string', ca: 'string' }, 's3Tls option')
  if (typeof dashboard === 'object') checkOptions(dashboard, DASHBOARD_OPTIONS, 'dashboard option')
  for (const user of users ?? []) {
    if (typeof user !== 'object' || user === null)
      throw invalid(`option 'users' must be an array of objects such as { uid: 'alice' }, but it contains ${describeValue(user)}`)
    // A likely mistake, because the credentials in `cluster.s3.users` have these names.
    if ('accessKeyId' in user && !user.accessKey)
      throw invalid("invalid entry in option 'users': rename accessKeyId to accessKey, and secretAccessKey to secretKey")
    checkOptions(user, { uid: 'string', accessKey: 'string', secretKey: 'string' }, 'user option')
    if (typeof user.uid !== 'string') throw invalid("an entry of option 'users' has no uid: expected an object such as { uid: 'alice' }")
  }
  return options
}

/** Validates at run time the choices that TypeScript checks at compile time. @throws SepiolaError EINVAL. */
export function checkChoices(asked: ClusterOptions): void {
  if (asked.recordRequests && asked.mode === 'processes')
    throw invalid("recordRequests cannot be used with mode 'processes': follow the requests with 'sepiola trace' instead")
  if (asked.onS3Event && asked.mode === 'processes')
    throw invalid("onS3Event cannot be used with mode 'processes': send the events to a topic with a push-endpoint instead")
  for (const [name, { choices }] of SETTING_ROWS) {
    const value = asked[name]
    if (choices && value !== undefined && !choices.some((choice) => choice === value))
      throw invalid(`${name} must be ${choices.join(' or ')}, not ${JSON.stringify(value)}`)
  }
}

/** Checks numbers that a topology or a default may supply, once they are known. @throws SepiolaError EINVAL. */
export function checkCounts(counts: Pick<ClusterOptions, 'mons' | 'osds' | 'mds' | 'rgw' | 'size'>, { isJoined = false } = {}): void {
  for (const name of ['mons', 'osds', 'mds', 'rgw', 'size'] as const)
    checkRange(SETTINGS[name].noun ?? name, counts[name], ...rangeOf(SETTINGS[name], isJoined))
}

/** Checks each given value, and then the keys, users and buckets together. @throws SepiolaError EINVAL, ENOENT (a certificate). */
export async function checkSettings(asked: ClusterOptions): Promise<void> {
  for (const [name, row] of SETTING_ROWS) {
    const value = asked[name]
    if (value === undefined || value === null) continue
    if (row.saved && row.range && typeof value === 'number') checkRange(row.noun ?? name, value, ...row.range)
    await row.check?.(value)
  }
  await checkS3Combination(asked)
}

/** Checks only the values for which a command reports wrong usage. @throws SepiolaError EINVAL. */
export function checkSettingsAsUsage(asked: ClusterOptions): Promise<void> {
  return checkSettings(Object.fromEntries(SETTING_ROWS.flatMap(([name, row]) => (row.isCheckedAsUsage ? [[name, asked[name]]] : []))))
}
