// The handlers of the `radosgw-admin` commands.

import { SepiolaError } from '../../base/mod.ts'
import { SERVER_ROOT_UID } from '../../datadir/layout.ts'
import {
  type BulkOptions,
  bucketStats,
  checkBucket,
  checkUser,
  chownBucket,
  collectEarly,
  garbageList,
  isBucketName,
  lifecycleGet,
  lifecycleList,
  lifecycleProcess,
  limitCheck,
  linkBucket,
  listBucket,
  metadataGet,
  metadataList,
  notificationList,
  objectManifest,
  objectStat,
  placementPools,
  placementTargets,
  policy,
  putObject,
  radosObjectsOf,
  reindexObject,
  removeBucket,
  removeObject,
  type Store,
  testAccess,
  topicGet,
  topicList,
  type User,
  unlinkBucket,
  userJson,
  userStats,
  zonegroupJson,
  zonegroupList,
  zoneJson,
  zoneList,
} from '../../rgw/mod.ts'
import {
  bucketNames,
  findAccount,
  type MoveProgress,
  moveBucket,
  ownerBehind,
  qualifiedBucket,
  qualifiedUid,
  repairBuckets,
  splitBucketName,
  statsOfBuckets,
  storedTopicName,
  tenantOf,
  type UserSettings,
} from '../../rgw/service/admin/mod.ts'
import { asOperator } from '../../rgw/service/identities/administration.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { bytesText } from '../common/text.ts'
import { accounts } from './accounts.ts'
import type { ParsedFlags } from './flags.ts'
import { identity } from './identity.ts'
import { replication } from './replication.ts'
import type { Command } from './usage.ts'

/** @returns the value to print as JSON, or undefined to print nothing. */
type Handler = (store: Store, given: ParsedFlags, io: CliIo) => Promise<unknown>

const MAX_ENTRIES = 1000

/** Quotes a string for a POSIX shell. */
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

const shown = async (user: Promise<User>): Promise<object> => userJson(await user)

/** Runs a long operation over many objects, with a progress line on a terminal. */
async function withObjectProgress<T>(given: ParsedFlags, io: CliIo, what: string, act: (work: BulkOptions) => Promise<T>): Promise<T> {
  const atOnce = given.number('max-concurrent-ios')
  const onProgress = io.interactive ? (done: number): void => void (done % 100 === 0 && io.progress(`${what}: ${done} objects`)) : undefined
  try {
    return await act({ atOnce, signal: io.signal, onProgress })
  } finally {
    if (io.interactive) io.progress('')
  }
}

export const printAnswer = (answer: unknown, given: ParsedFlags, io: CliIo): void =>
  void io.out(`${JSON.stringify(answer, null, io.format === 'json' && !given.has('pretty-format') ? 0 : 4)}\n`)

const printLoss =
  (io: CliIo) =>
  ({ bucket, name, instance }: { bucket: string; name: string; instance: string }): void =>
    io.err(`lost: ${JSON.stringify(`s3://${bucket}/${name}${instance && `?versionId=${instance}`}`)}`)

/** Fails after printing the result if some buckets could not be repaired. */
async function repairAll(store: Store, work: BulkOptions, given: ParsedFlags, io: CliIo): Promise<object | undefined> {
  const result = await repairBuckets(store, { ...work, onLoss: printLoss(io) })
  const failed = Object.entries(result.buckets).flatMap(([name, checked]) => ('error' in checked ? [JSON.stringify(name)] : []))
  if (failed.length === 0) return result
  printAnswer(result, given, io)
  throw new SepiolaError(
    'EIO',
    `cannot repair the buckets ${failed.join(', ')}; their field "error" gives the cause. All other buckets were repaired`,
  )
}

/** Returns the flags with user IDs and bucket names in their stored form. A bucket's default tenant is that of the user or account. */
export async function withStoredNames(store: Store, given: ParsedFlags): Promise<ParsedFlags> {
  const [uid, newUid, subuser, bucket, id] = ['uid', 'new-uid', 'subuser', 'bucket', 'account-id'].map(given.get)
  const account = id && bucket ? await store.accounts.find(id) : undefined
  const tenant = given.get('tenant') || tenantOf(uid ?? '') || account?.tenant
  const stored = new Map([
    ['uid', uid && qualifiedUid(uid, tenant)],
    ['new-uid', newUid && qualifiedUid(newUid, tenant)],
    ['subuser', subuser?.includes(':') ? qualifiedUid(subuser, tenant) : subuser],
    ['bucket', bucket && qualifiedBucket(bucket, tenant)],
    ['account-id', id || undefined],
  ])
  const get = (flag: string): string | undefined => (stored.has(flag) ? stored.get(flag) : given.get(flag))
  return { ...given, get, must: (flag) => get(flag) as string }
}

/** Returns the user or the existing account that the flags name. */
async function ownerOf(store: Store, given: ParsedFlags): Promise<string | undefined> {
  const id = given.get('account-id')
  return id === undefined ? given.get('uid') : (await store.accounts.info(id)).id
}
const newOwner = async (store: Store, given: ParsedFlags): Promise<string> => (await ownerOf(store, given)) as string

/** Lists the stored names of the buckets of the given owner, or else of the given tenant, or else of all buckets. */
async function selectedBuckets(store: Store, given: ParsedFlags): Promise<string[]> {
  const tenant = given.get('tenant')
  return (await bucketNames(store, await ownerOf(store, given))).filter((name) => !tenant || splitBucketName(name).tenant === tenant)
}
async function selectedUsers(store: Store, given: ParsedFlags): Promise<string[]> {
  const [id, name, tenant, prefix] = ['account-id', 'account-name', 'tenant', 'path-prefix'].map(given.get)
  const scope = id || name ? (await findAccount(store, { id, name, tenant })).id : undefined
  const uids: string[] = []
  for (const uid of scope ? (await store.users.inScope(scope)).map((user) => user.uid) : await store.users.ls()) {
    if (tenant && tenantOf(uid) !== tenant) continue
    if (prefix === undefined || ((await store.users.find(uid))?.path ?? '/').startsWith(prefix)) uids.push(uid)
  }
  return uids
}

const switchOf = (given: ParsedFlags, flag: string): boolean | undefined => given.has(flag) || (given.has(`no-${flag}`) ? false : undefined)
const settingsOf = (given: ParsedFlags): UserSettings => ({
  displayName: given.get('display-name'),
  email: given.get('email'),
  maxBuckets: given.number('max-buckets'),
  admin: switchOf(given, 'admin'),
  opMask: given.get('op-mask'),
  path: given.get('path'),
  accountId: given.get('account-id'),
  accountRoot: switchOf(given, 'account-root'),
})

const users = {
  'user create': (store, given) => {
    const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
    const keyless = given.bool('generate-key') === false && accessKey === undefined && secretKey === undefined
    const names = { uid: given.must('uid'), displayName: given.must('display-name') }
    return shown(asOperator(store).createUser({ ...settingsOf(given), ...names, accessKey, secretKey, keyless, caps: given.get('caps') }))
  },
  'user info': async (store, given) =>
    userJson(await store.users.info(given.get('uid') ?? (await store.users.holder(given.must('access-key'))))),
  'user ls': selectedUsers,
  'user modify': async (store, given, io) => {
    const uid = given.must('uid')
    const user = await withObjectProgress(given, io, 'moving', (work) => asOperator(store).modifyUser(uid, settingsOf(given), work))
    const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
    return userJson(
      accessKey === undefined && secretKey === undefined ? user : await asOperator(store).addKey(uid, { accessKey, secretKey }),
    )
  },
  'user rename': (store, given, io) =>
    withObjectProgress(given, io, 'renaming', (work) =>
      shown(asOperator(store).renameUser(given.must('uid'), given.must('new-uid'), work)),
    ),
  'user suspend': (store, given) => shown(asOperator(store).modifyUser(given.must('uid'), { suspended: true })),
  'user enable': (store, given) => shown(asOperator(store).modifyUser(given.must('uid'), { suspended: false })),
  'user check': async (store, given, io) => {
    const wrong = await checkUser(store, given.must('uid'), given.has('fix'))
    for (const { bucket, what } of wrong)
      io.err(`bucket '${bucket}' ${what}${given.has('fix') ? ': fixed' : '; use --fix to repair the list'}`)
  },
  'user stats': (store, given) => userStats(store, given.must('uid')),
  'user rm': (store, given, io) =>
    withObjectProgress(given, io, 'removing', (work) =>
      asOperator(store).removeUser(given.must('uid'), { isWanted: given.has('purge-data'), name: '--purge-data' }, work),
    ),
} satisfies Partial<Record<Command, Handler>>

/** Returns the user whose keys `server` or `up` prints. */
async function firstUser(store: Store): Promise<string> {
  for (const uid of [SERVER_ROOT_UID, 'admin']) if (await store.users.find(uid)) return uid
  throw new UsageError('--uid is required, because this cluster has no default user')
}

const buckets = {
  'bucket create': async (store, given) => {
    const bucket = given.must('bucket')
    const { name, tenant } = splitBucketName(bucket)
    if (!isBucketName(name))
      throw new SepiolaError('EINVAL', `invalid bucket name '${name}': expected 3 to 63 characters from a-z, 0-9, '.' and '-'`)
    const owner = await ownerBehind(store, (await ownerOf(store, given)) ?? (await firstUser(store)))
    if (((await store.accounts.find(owner))?.tenant ?? tenantOf(owner)) !== tenant)
      throw new SepiolaError('EINVAL', `'${owner}' cannot own '${bucket}': choose an owner in the bucket's tenant`)
    if (await store.buckets.find(bucket)) throw new SepiolaError('EEXIST', `bucket '${bucket}' already exists: choose another name`)
    await store.buckets.create(bucket, owner, 0)
  },
  'bucket list': async (store, given, io) => {
    const bucket = given.get('bucket')
    if (bucket === undefined) {
      const names = await selectedBuckets(store, given)
      // As in Ceph, an owner's buckets are listed without their tenant.
      return (await ownerOf(store, given)) === undefined ? names : names.map((name) => splitBucketName(name).name)
    }
    const { objects, next } = await listBucket(store, bucket, given.get('marker') ?? '', given.number('max-entries') ?? MAX_ENTRIES)
    if (next !== undefined) io.err(`the listing is truncated; continue with --marker=${quoted(next)}`)
    return objects
  },
  'bucket stats': async (store, given) => {
    const bucket = given.get('bucket')
    return bucket === undefined ? statsOfBuckets(store, await selectedBuckets(store, given)) : bucketStats(store, bucket)
  },
  'bucket limit check': async (store, given) => {
    const uid = given.get('uid')
    const accountIds = async (): Promise<string[]> =>
      (await store.accounts.list()).filter(({ tenant }) => tenant === (given.get('tenant') || tenant)).map(({ id }) => id)
    const all = uid === undefined ? [...(await selectedUsers(store, given)), ...(await accountIds())] : [await ownerBehind(store, uid)]
    return limitCheck(store, all, given.has('warnings-only'))
  },
  'bucket check': (store, given, io) =>
    withObjectProgress(given, io, 'checking', (work) =>
      given.get('bucket') === undefined && given.has('fix') && given.has('check-objects')
        ? repairAll(store, work, given, io)
        : checkBucket(store, given.must('bucket'), {
            ...work,
            onLoss: printLoss(io),
            fix: given.has('fix'),
            heads: given.has('check-objects'),
          }),
    ),
  'bucket link': async (store, given) =>
    void (await linkBucket(store, given.must('bucket'), await newOwner(store, given), given.get('bucket-new-name'))),
  'bucket unlink': async (store, given) => unlinkBucket(store, given.must('bucket'), await newOwner(store, given)),
  'bucket chown': async (store, given, io) => {
    const [bucket, owner] = [given.must('bucket'), await newOwner(store, given)]
    const done = await withObjectProgress(given, io, 'changing', (work) =>
      chownBucket(store, bucket, owner, given.get('marker') ?? '', work),
    )
    io.err(`${done} objects processed in ${bucket}`)
  },
  'bucket move': async (store, given, io) => {
    const [bucket, pool] = [given.must('bucket'), given.must('data-pool')]
    const show = ({ pass, checked, total, movedBytes }: MoveProgress): void =>
      io.progress(
        `${pass === 1 ? 'moving' : 'checking'}: ${checked} of ${Math.max(checked, total)} objects, ${bytesText(movedBytes)} moved`,
      )
    const work = { atOnce: given.number('max-concurrent-ios'), signal: io.signal, onProgress: io.interactive ? show : undefined }
    const done = await moveBucket(store, bucket, pool, work).finally(() => io.interactive && io.progress(''))
    if (done.unfinishedUploads > 0)
      io.err(`${done.unfinishedUploads} unfinished uploads have data in another pool; run the command again when they have finished`)
    return {
      bucket,
      data_pool: pool,
      moved_objects: done.movedObjects,
      moved_bytes: done.movedBytes,
      objects_in_other_classes: done.inOtherClasses,
      unfinished_uploads: done.unfinishedUploads,
    }
  },
  'bucket policy test': async (store, given, io) => {
    const file = given.get('infile')
    return testAccess(store, {
      bucket: given.must('bucket'),
      key: given.get('object'),
      action: given.must('action'),
      uid: given.get('uid'),
      role: given.get('role-name'),
      conditions: given.all('condition'),
      document: file === undefined ? undefined : await io.readFile(file),
    })
  },
  'bucket radoslist': async (store, given, io) => {
    const bucket = given.get('bucket')
    for (const name of bucket === undefined ? await selectedBuckets(store, given) : [bucket])
      for await (const oid of radosObjectsOf(store, name)) io.out(`${oid}\n`)
  },
  'bucket rm': async (store, given, io) => {
    const bucket = given.must('bucket')
    const id = await withObjectProgress(given, io, 'removing', (work) =>
      removeBucket(store, bucket, { ...work, purge: given.has('purge-objects') }),
    )
    if (given.has('bypass-gc')) await collectEarly(store.context, store.gc, id)
  },
} satisfies Partial<Record<Command, Handler>>

const topicOf = (given: ParsedFlags): string => storedTopicName(given.get('account-id') ?? '', given.must('topic'))

const objects = {
  'object stat': (store, given) => objectStat(store, given.must('bucket'), given.must('object'), given.get('object-version')),
  'object manifest': (store, given) => objectManifest(store, given.must('bucket'), given.must('object'), given.get('object-version')),
  'object put': async (store, given, io) =>
    putObject(store, given.must('bucket'), given.must('object'), await io.readFile(given.must('infile'))),
  'object rm': (store, given) => removeObject(store, given.must('bucket'), given.must('object'), given.get('object-version')),
  'object reindex': (store, given) => reindexObject(store, given.must('bucket'), given.must('object')),
  policy: (store, given) => policy(store, given.must('bucket'), given.get('object')),
  'lc list': (store) => lifecycleList(store),
  'lc get': (store, given) => lifecycleGet(store, given.must('bucket')),
  'lc process': (store, given) => lifecycleProcess(store, given.get('bucket'), given.get('at')),
  'topic list': async (store, given) => topicList(store, await ownerOf(store, given)),
  'topic get': (store, given) => topicGet(store, topicOf(given)),
  'topic rm': (store, given) => store.events.topics.remove(topicOf(given)),
  'notification list': (store, given) => notificationList(store, given.must('bucket')),
  'gc list': (store, given) => garbageList(store, given.has('include-all')),
  'gc process': async (store, given, io) => {
    if (!given.has('include-all')) return void (await store.gc.process())
    const { left } = await collectEarly(store.context, store.gc)
    if (left > 0) io.err(`skipped ${left} entries that belong to uploads or other changes in progress; they are processed when they expire`)
  },
} satisfies Partial<Record<Command, Handler>>

const zones = {
  'metadata list': (store, { words }) => metadataList(store, words[0]),
  'metadata get': (store, { words }) => metadataGet(store, words[0] as string),
  'zone list': async () => zoneList,
  'zone get': async (store) => zoneJson(store),
  'zone placement list': async (store) => placementPools(store),
  'zonegroup list': async () => zonegroupList,
  'zonegroup get': (store) => zonegroupJson(store),
  'zonegroup placement list': (store) => placementTargets(store),
  'zone placement add': async (store, given) => {
    await store.classes.set(given.must('storage-class'), given.must('data-pool'))
    return zoneJson(store)
  },
  'zonegroup placement add': async (store, given) => {
    await store.classes.set(given.must('storage-class'))
    return placementTargets(store)
  },
  'zone placement rm': async (store, given) => {
    await store.classes.remove(given.must('storage-class'))
    return zoneJson(store)
  },
  'realm list': async () => ({ default_info: '', realms: [] }),
  'period list': async () => ({ periods: [] }),
} satisfies Partial<Record<Command, Handler>>

export const handlers: Readonly<Record<Command, Handler>> = {
  ...users,
  ...accounts,
  ...replication,
  ...identity,
  ...buckets,
  ...objects,
  ...zones,
}
