// The handlers of the `radosgw-admin` commands.

import { SepiolaError } from '../../base/mod.ts'
import {
  type BulkOptions,
  bucketStats,
  checkBucket,
  checkUser,
  chownBucket,
  collectEarly,
  garbageList,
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
  renameUser,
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
import type { CliIo } from '../common/io.ts'
import type { ParsedFlags } from './flags.ts'
import { identity } from './identity.ts'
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

async function bucketNames(store: Store, uid: string | undefined): Promise<string[]> {
  if (uid === undefined) return store.buckets.names()
  await store.users.info(uid)
  return store.users.bucketNames(uid)
}

const users = {
  'user create': (store, given) =>
    shown(
      store.users.create({
        uid: given.must('uid'),
        displayName: given.must('display-name'),
        email: given.get('email'),
        accessKey: given.get('access-key'),
        secretKey: given.get('secret-key'),
        maxBuckets: given.number('max-buckets'),
        admin: given.has('admin'),
      }),
    ),
  'user info': async (store, given) =>
    userJson(await store.users.info(given.get('uid') ?? (await store.users.holder(given.must('access-key'))))),
  'user ls': (store) => store.users.ls(),
  'user modify': async (store, given) => {
    const uid = given.must('uid')
    const user = await store.users.modify(uid, {
      displayName: given.get('display-name'),
      email: given.get('email'),
      maxBuckets: given.number('max-buckets'),
      admin: given.has('admin') ? true : given.has('no-admin') ? false : undefined,
    })
    const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
    return userJson(accessKey === undefined && secretKey === undefined ? user : await store.users.addKey(uid, { accessKey, secretKey }))
  },
  'user rename': (store, given, io) =>
    withObjectProgress(given, io, 'renaming', (work) => shown(renameUser(store, given.must('uid'), given.must('new-uid'), work))),
  'user suspend': (store, given) => shown(store.users.modify(given.must('uid'), { suspended: true })),
  'user enable': (store, given) => shown(store.users.modify(given.must('uid'), { suspended: false })),
  'user check': async (store, given, io) => {
    const wrong = await checkUser(store, given.must('uid'), given.has('fix'))
    for (const { bucket, what } of wrong)
      io.err(`bucket '${bucket}' ${what}${given.has('fix') ? ': fixed' : '; use --fix to repair the list'}`)
  },
  'user stats': (store, given) => userStats(store, given.must('uid')),
  'user rm': async (store, given, io) => {
    const uid = given.must('uid')
    const owned = await bucketNames(store, uid)
    if (given.has('purge-data')) {
      for (const name of owned)
        await withObjectProgress(given, io, `removing ${name}`, (work) => removeBucket(store, name, { ...work, purge: true }))
    } else if (owned.length > 0)
      throw new SepiolaError('ENOTEMPTY', `cannot remove user '${uid}': it still owns buckets; use --purge-data to remove them too`)
    await store.users.rm(uid)
  },
} satisfies Partial<Record<Command, Handler>>

const buckets = {
  'bucket list': async (store, given, io) => {
    const bucket = given.get('bucket')
    if (bucket === undefined) return bucketNames(store, given.get('uid'))
    const { objects, next } = await listBucket(store, bucket, given.get('marker') ?? '', given.number('max-entries') ?? MAX_ENTRIES)
    if (next !== undefined) io.err(`the listing is truncated; continue with --marker=${quoted(next)}`)
    return objects
  },
  'bucket stats': async (store, given) => {
    const bucket = given.get('bucket')
    if (bucket !== undefined) return bucketStats(store, bucket)
    const all: object[] = []
    for (const name of await bucketNames(store, given.get('uid'))) {
      // A bucket may have been deleted since it was listed.
      if (await store.buckets.find(name)) all.push(await bucketStats(store, name))
    }
    return all
  },
  'bucket limit check': async (store, given) => {
    const uid = given.get('uid')
    if (uid !== undefined) await store.users.info(uid)
    return limitCheck(store, uid === undefined ? await store.users.ls() : [uid], given.has('warnings-only'))
  },
  'bucket check': (store, given, io) =>
    withObjectProgress(given, io, 'checking', (work) =>
      checkBucket(store, given.must('bucket'), { ...work, fix: given.has('fix'), heads: given.has('check-objects') }),
    ),
  'bucket link': async (store, given) =>
    void (await linkBucket(store, given.must('bucket'), given.must('uid'), given.get('bucket-new-name'))),
  'bucket unlink': (store, given) => unlinkBucket(store, given.must('bucket'), given.must('uid')),
  'bucket chown': async (store, given, io) => {
    const [bucket, uid] = [given.must('bucket'), given.must('uid')]
    const done = await withObjectProgress(given, io, 'changing', (work) => chownBucket(store, bucket, uid, given.get('marker') ?? '', work))
    io.err(`${done} objects processed in ${bucket}`)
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
    for (const name of bucket === undefined ? await store.buckets.names() : [bucket])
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
  'topic list': (store) => topicList(store),
  'topic get': (store, given) => topicGet(store, given.must('topic')),
  'topic rm': (store, given) => store.events.topics.remove(given.must('topic')),
  'notification list': (store, given) => notificationList(store, given.must('bucket')),
  'gc list': (store, given) => garbageList(store, given.has('include-all')),
  'gc process': async (store, given, io) => {
    if (!given.has('include-all')) return void (await store.gc.process())
    const { left } = await collectEarly(store.context, store.gc)
    if (left > 0) io.err(`skipped ${left} entries that belong to uploads in progress; they are processed when they expire`)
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

export const handlers: Readonly<Record<Command, Handler>> = { ...users, ...identity, ...buckets, ...objects, ...zones }
