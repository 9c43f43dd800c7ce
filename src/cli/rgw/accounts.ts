// The handlers of `radosgw-admin account|quota|ratelimit|usage ...`.

import { parseSize, UsageError } from '../../base/mod.ts'
import type { Store } from '../../rgw/mod.ts'
import {
  accountJson,
  accountStats,
  changeBucketQuota,
  changeRateLimit,
  findAccount,
  type NewAccount,
  rateLimitJson,
  showUsage,
  trimUsage,
  type UsageSelection,
} from '../../rgw/service/admin/mod.ts'
import { asOperator } from '../../rgw/service/identities/administration.ts'
import type { ParsedFlags } from './flags.ts'
import type { Command } from './usage.ts'

type Handler = (store: Store, given: ParsedFlags) => Promise<unknown>

const accountOf = (given: ParsedFlags): NewAccount => ({
  id: given.get('account-id'),
  name: given.get('account-name'),
  email: given.get('email'),
  tenant: given.get('tenant'),
  maxUsers: given.number('max-users'),
  maxRoles: given.number('max-roles'),
  maxGroups: given.number('max-groups'),
  maxAccessKeys: given.number('max-access-keys'),
  maxBuckets: given.number('max-buckets'),
})

const sizeOf = (given: ParsedFlags, flag: string): number | undefined =>
  given.get(flag) === undefined ? undefined : parseSize(`--${flag}`, given.must(flag), 'B')

/** As in radosgw-admin, only a change of an account prints the result. */
async function changeQuota(store: Store, given: ParsedFlags, enabled?: boolean): Promise<object | undefined> {
  const [size, bucket, id, scope = 'bucket'] = ['max-size', 'bucket', 'account-id', 'quota-scope'].map(given.get)
  const maxSize = size === '-1' ? -1 : sizeOf(given, 'max-size')
  const change = { enabled, maxSize, maxObjects: given.number('max-objects') }
  if (Object.values(change).every((value) => value === undefined)) throw new UsageError('--max-size or --max-objects is required')
  const scopes = bucket ? ['bucket'] : [id ? 'account' : 'user', 'bucket']
  if (!scopes.includes(scope)) throw new UsageError(`invalid value '${scope}' for --quota-scope: expected ${scopes.join(' or ')}`)
  if (bucket) return void (await changeBucketQuota(store, bucket, change))
  const owner = id ? (await store.accounts.info(id)).id : given.must('uid')
  await asOperator(store).changeOwnerQuota(owner, scope === 'bucket' ? { bucketQuota: change } : { quota: change })
  return id ? accountJson(await store.accounts.info(id)) : undefined
}

function selectionOf(given: ParsedFlags): UsageSelection {
  const [uid, id, bucket, start, end] = ['uid', 'account-id', 'bucket', 'start-date', 'end-date'].map(given.get)
  if (given.get('tenant') && !uid && !bucket) throw new UsageError('--tenant requires --uid or --bucket')
  return { owner: id ?? uid, bucket, start, end }
}
const CONFIRMATION = 'yes-i-really-mean-it'

export const accounts = {
  'account create': async (store, given) => accountJson(await asOperator(store).createAccount(accountOf(given))),
  'account get': async (store, given) => accountJson(await findAccount(store, accountOf(given))),
  'account list': async (store) => (await store.accounts.list()).map(({ id }) => id),
  'account modify': async (store, given) => accountJson(await asOperator(store).modifyAccount(accountOf(given))),
  'account stats': async (store, given) => accountStats(store, (await findAccount(store, accountOf(given))).id),
  'account rm': (store, given) => asOperator(store).removeAccount(accountOf(given)),
  'quota set': (store, given) => changeQuota(store, given),
  'quota enable': (store, given) => changeQuota(store, given, true),
  'quota disable': (store, given) => changeQuota(store, given, false),
  'ratelimit get': (store, given) => rateLimitJson(store, given.must('bucket')),
  'ratelimit set': (store, given) =>
    changeRateLimit(store, given.must('bucket'), {
      max_read_ops: given.number('max-read-ops'),
      max_write_ops: given.number('max-write-ops'),
      max_list_ops: given.number('max-list-ops'),
      max_delete_ops: given.number('max-delete-ops'),
      max_read_bytes: sizeOf(given, 'max-read-bytes'),
      max_write_bytes: sizeOf(given, 'max-write-bytes'),
    }),
  'ratelimit enable': (store, given) => changeRateLimit(store, given.must('bucket'), { enabled: true }),
  'ratelimit disable': (store, given) => changeRateLimit(store, given.must('bucket'), { enabled: false }),
  'usage show': (store, given) =>
    showUsage(store, {
      ...selectionOf(given),
      categories: given.get('categories'),
      showEntries: given.bool('show-log-entries'),
      showSummary: given.bool('show-log-sum'),
    }),
  'usage trim': (store, given) => trimUsage(store, selectionOf(given), given.has(CONFIRMATION) ? undefined : `--${CONFIRMATION}`),
  'usage clear': (store) => trimUsage(store, {}, undefined),
} satisfies Partial<Record<Command, Handler>>
