// The Kv interface on LevelDB.

import { existsSync, readdirSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { ClassicLevel } from 'classic-level'
import { SepiolaError } from '../../base/mod.ts'
import { KV_FILE } from '../kv/files.ts'
import { type LogEngine, OrderedWrites } from '../kv/writes.ts'
import type { Kv, KvOp, KvOpenOptions, KvProvider, KvRange } from '../types.ts'
import { nodeDisk } from './disk/disk.ts'
import { syncFile } from './files.ts'
import { logNumbers, logPath, repairLogs } from './kv-logs.ts'
import { guard, kvError } from './leveldb/errors.ts'
import { reserveStore } from './lock/leveldb.ts'
import { makePrivate } from './modes.ts'
import { unlinkFile } from './removal.ts'
import { codeOf, thisSystem } from './system.ts'

type Db = ClassicLevel<Uint8Array, Uint8Array>

/** A larger batch is assembled over several turns of the event loop. */
const OPS_IN_TURN = 4096

/** Adds the operations one by one, because `db.batch(ops)` copies each into a new object and is up to ten times slower. */
async function write(db: Db, first: KvOp, ops: readonly KvOp[], sync: boolean): Promise<void> {
  const batch = db.batch().del(first.key)
  for (let i = 0; i < ops.length; i++) {
    const op = ops[i] as KvOp
    if (i % OPS_IN_TURN === OPS_IN_TURN - 1) await nextTurn()
    if (op.type === 'put') batch.put(op.key, op.value)
    else batch.del(op.key)
  }
  await batch.write({ sync })
}

async function syncLog(path: string, log: number): Promise<void> {
  try {
    await syncFile(logPath(path, log))
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error
  }
}

export const engineOf = (db: Db, path: string, system = thisSystem, sync = syncLog): LogEngine => ({
  async write(first, ops, isSynced) {
    await write(db, first, ops, isSynced)
    // LevelDB calls fsync, which on macOS leaves the data in the drive's cache. Node's sync empties that.
    if (isSynced && system === 'macos') await sync(path, logNumbers(path).at(-1) ?? 0)
  },
  deleteRange: ({ gte, lt }) => db.clear({ gte, lt }),
  logs: () => logNumbers(path),
  // On Windows LevelDB syncs a log when it closes it, and could not remove a log that is open here.
  syncLog: async (log) => (system === 'windows' ? undefined : sync(path, log)),
  syncNames: () => nodeDisk.syncDirectory(path),
})

/** Takes the bounds of a range as bytes, and returns keys as text. */
const TEXT_KEYS = { name: 'text-keys', format: 'utf8', encode: (key: unknown) => key as string, decode: (key: string) => key } as const
const ENTRIES_IN_TURN = 336
const FEW_ENTRIES = 32

async function readText(db: Db, range: KvRange): Promise<[string, Uint8Array][]> {
  const { limit = -1 } = range
  const iterator = db.iterator<unknown, Uint8Array>({ ...range, limit: -1, keyEncoding: TEXT_KEYS, highWaterMarkBytes: 1 << 18 })
  try {
    let found: [unknown, Uint8Array][] = []
    while (found.length !== limit) {
      const entries = await iterator.nextv(limit < 0 ? ENTRIES_IN_TURN : Math.min(ENTRIES_IN_TURN, limit - found.length))
      if (entries.length === 0) break
      found = found.concat(entries)
    }
    // An iterator keeps a copy of its last entries until a full garbage collection, so it should end with a short read.
    if (found.length > FEW_ENTRIES) await iterator.nextv(1)
    return found as [string, Uint8Array][]
  } finally {
    await iterator.close()
  }
}

function wrap(db: Db, path: string, release: () => void): Kv {
  const writes = new OrderedWrites(engineOf(db, path))
  return {
    get(key) {
      try {
        return db.getSync(key)
      } catch (cause) {
        throw kvError(`cannot read ${path}`, cause)
      }
    },
    getMany: (keys) => guard(`cannot read ${path}`, db.getMany([...keys])),
    async batch(ops, { sync }) {
      if (ops.length > 0 || sync) await guard(`cannot write ${path}`, writes.batch(ops, sync))
    },
    async *iterate(range) {
      const iterator = db.iterator({ ...range, limit: range.limit ?? -1, reverse: range.reverse ?? false, highWaterMarkBytes: 1 << 18 })
      try {
        for (;;) {
          const entries = await guard(`cannot read ${path}`, iterator.nextv(256))
          if (entries.length === 0) return
          yield* entries
        }
      } finally {
        await iterator.close()
      }
    },
    readText: (range) => guard(`cannot read ${path}`, readText(db, range)),
    deleteRange: (range) => guard(`cannot write ${path}`, writes.deleteRange(range)),
    approximateSize: ({ gte, lt }) => guard(`cannot read ${path}`, db.approximateSize(gte, lt)),
    compact: ({ gte, lt }) => guard(`cannot compact ${path}`, db.compactRange(gte, lt)),
    async close() {
      await writes.close().catch(() => {}) // any failure has already been reported
      const wasOpen = db.status === 'open'
      await guard(`cannot close ${path}`, db.close()).finally(() => wasOpen && release())
      // A compaction may have added files since the store was opened.
      if (wasOpen && existsSync(path)) makeStorePrivate(path)
    },
  }
}

/** The file that records what a store has lost. LevelDB keeps no trace of the loss once it has opened the store. */
const damageFile = (path: string): string => `${path}/DAMAGED`

async function knownDamage(path: string): Promise<string | undefined> {
  const known = await readFile(damageFile(path), 'utf8').catch(() => undefined)
  if (known !== undefined) return known
  const found = await repairLogs(path)
  if (found === undefined) return undefined
  const file = await open(damageFile(path), 'w', 0o600)
  try {
    await file.writeFile(found)
    await file.sync()
  } finally {
    await file.close()
  }
  await nodeDisk.syncDirectory(path)
  return found
}

/** A store can hold secret keys, and LevelDB creates its files with the umask. The folder's mode protects files that are created later. */
function makeStorePrivate(path: string): void {
  makePrivate(path)
  for (const name of readdirSync(path)) if (KV_FILE.test(name)) makePrivate(`${path}/${name}`)
}

async function openDb(path: string, what: string, { onDamage, acceptDamage = false }: KvOpenOptions): Promise<Db> {
  // RocksDB, which Ceph uses, names its other files as LevelDB does.
  if (existsSync(`${path}/IDENTITY`)) throw new SepiolaError('EINVAL', `${what}: it is a RocksDB database, which Sepiola did not create`)
  const damage = await guard(what, knownDamage(path))
  if (damage !== undefined) {
    if (!onDamage) throw new SepiolaError('EIO', `${what}: ${damage}`, { retriable: false })
    onDamage(damage)
  }
  // Loaded late: clients open no store, and would pay for it at every start.
  const { ClassicLevel } = await import('classic-level')
  const db: Db = new ClassicLevel(path, { keyEncoding: 'view', valueEncoding: 'view', writeBufferSize: 4 << 20, cacheSize: 8 << 20 })
  await guard(what, db.open())
  try {
    makeStorePrivate(path)
    if (damage !== undefined && acceptDamage) await unlinkFile(damageFile(path))
    await nodeDisk.syncDirectory(path)
    await nodeDisk.syncDirectory(dirname(path))
    return db
  } catch (cause) {
    await db.close().catch(() => {})
    throw kvError(what, cause)
  }
}

export const nodeKv: KvProvider = {
  async open(path, options = {}) {
    const what = `opening the store in ${path}`
    await guard(what, nodeDisk.mkdir(path))
    const release = await guard(what, reserveStore(path))
    if (!release) throw new SepiolaError('EBUSY', `${what}: it is already open in this or another process`, { retriable: false })
    try {
      return wrap(await openDb(path, what, options), path, release)
    } catch (error) {
      release()
      throw error
    }
  },
}
