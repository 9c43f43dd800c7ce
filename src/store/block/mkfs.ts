// mkfs: creates an empty block store. The superblock is written last, so a directory without one never counts as a store.

import { pb } from '../../../proto/mod.ts'
import { checkOptions, isSystemEntry, SepiolaError } from '../../base/mod.ts'
import { type DiskFile, type Env, isRecoveryFile, KV_FILE, type KvProvider, RECOVERY_FOLDER } from '../../env/mod.ts'
import { type BinaryKey, CHECKPOINT_KEY, keyBytes, STATS_KEY, SUPERBLOCK_KEY, UUID_KEY } from './keys.ts'
import {
  BLOCK_BYTES,
  DEFAULT_LOG_BYTES,
  FILES,
  FIRST_LOG_BLOCK,
  MAX_LOG_BYTES,
  MAX_STORE_BYTES,
  MIN_LOG_BYTES,
  MIN_STORE_BYTES,
} from './layout.ts'
import { seal } from './seal.ts'
import { encodeTotals } from './state.ts'
import { encodeSuperblock, SUPERBLOCK_COPIES } from './superblock.ts'

export interface MkfsOptions {
  /** The maximum size of the block file in bytes, excluding the log. Default: the file system's current free space. */
  readonly sizeBytes?: number
  /** The size of the write-ahead log in bytes. Default: 16 MiB. */
  readonly logBytes?: number
}

/** The part of the log that mkfs writes. The rest is written when the store is used (block-file.ts). */
const FIRST_LOG_BYTES = 1 << 20

const roundDown = (bytes: number, unit: number): number => Math.floor(bytes / unit) * unit

/**
 * Creates a block store in the directory `path`, creating the directory if necessary.
 * @throws SepiolaError EEXIST if it contains a store or an unrelated `db` directory, EINVAL for invalid sizes, ENOSPC, EBUSY.
 */
export async function mkfsBlockStore(env: Pick<Env, 'disk' | 'kv' | 'random'>, path: string, options: MkfsOptions = {}): Promise<void> {
  checkOptions(options, { sizeBytes: 'number', logBytes: 'number' })
  const { disk } = env
  await disk.mkdir(path)
  const logBytes = options.logBytes ?? DEFAULT_LOG_BYTES
  if (logBytes < MIN_LOG_BYTES || logBytes > MAX_LOG_BYTES || logBytes % (2 * BLOCK_BYTES) !== 0) {
    throw new SepiolaError(
      'EINVAL',
      `invalid log size ${logBytes}: expected a multiple of ${2 * BLOCK_BYTES} from ${MIN_LOG_BYTES} to ${MAX_LOG_BYTES} bytes`,
    )
  }
  const { freeBytes } = await disk.space(path)
  const sizeBytes = roundDown(Math.min(options.sizeBytes ?? freeBytes - logBytes, MAX_STORE_BYTES), BLOCK_BYTES)
  if (sizeBytes < MIN_STORE_BYTES) {
    if (options.sizeBytes !== undefined)
      throw new SepiolaError('EINVAL', `invalid store size ${sizeBytes}: a block store needs at least ${MIN_STORE_BYTES} bytes`)
    const text = `a block store needs ${MIN_STORE_BYTES + logBytes} bytes, but only ${freeBytes} are free on the file system of ${path}`
    throw new SepiolaError('ENOSPC', text)
  }
  const lock = await disk.lock(`${path}/${FILES.lock}`)
  try {
    if (await disk.stat(`${path}/${FILES.block}`)) throw new SepiolaError('EEXIST', `a store already exists in ${path}`)
    await clearUnfinishedKv(env, `${path}/${FILES.kv}`)
    const uuid = env.random.bytes(16)
    const superblock = encodeSuperblock({ uuid, sizeBytes, logBytes, logStart: FIRST_LOG_BLOCK })
    await makeKv(env, `${path}/${FILES.kv}`, uuid, superblock)
    await makeBlockFile(env, path, superblock, logBytes)
    await disk.syncDirectory(path)
  } finally {
    await lock.release()
  }
}

/** Removes the KV store of an unfinished mkfs, and nothing else. @throws SepiolaError EEXIST. */
async function clearUnfinishedKv({ disk, kv }: Pick<Env, 'disk' | 'kv'>, path: string): Promise<void> {
  if (!(await disk.stat(path))) return
  const refused = (what: string): SepiolaError =>
    new SepiolaError('EEXIST', `${path} contains ${what}. Move it away, or create the store in another directory.`)
  const names = await disk.list(path)
  const foreign = names.filter((name) => !KV_FILE.test(name) && name !== RECOVERY_FOLDER && !isSystemEntry(name))
  if (foreign.length > 0) throw refused(`files that Sepiola did not create (${foreign.slice(0, 5).join(', ')})`)
  if (await holdsOtherRecords(kv, path)) throw refused('a database with data')
  const recovery = `${path}/${RECOVERY_FOLDER}`
  for (const name of (await disk.stat(recovery)) ? await disk.list(recovery) : [])
    if (isRecoveryFile(name)) await disk.unlink(`${recovery}/${name}`)
  for (const name of await disk.list(path)) if (KV_FILE.test(name)) await disk.unlink(`${path}/${name}`)
}

/** Returns true if the KV store has records that `makeKv` does not write. A KV store whose creation was interrupted may fail to open. */
async function holdsOtherRecords(provider: KvProvider, path: string): Promise<boolean> {
  const kv = await provider.open(path, { onDamage: () => {} }).catch((error: SepiolaError) => {
    if (error.code !== 'EIO') throw error
  })
  const first = [UUID_KEY, STATS_KEY, CHECKPOINT_KEY, SUPERBLOCK_KEY].map((key) => Buffer.from(keyBytes(key)))
  try {
    for await (const [key] of kv?.iterate({ limit: first.length + 1 }) ?? []) if (!first.some((known) => known.equals(key))) return true
    return false
  } finally {
    await kv?.close()
  }
}

async function makeKv(env: Pick<Env, 'kv'>, path: string, uuid: Uint8Array, superblock: Uint8Array): Promise<void> {
  const kv = await env.kv.open(path)
  try {
    const put = (key: BinaryKey, value: Uint8Array) => ({ type: 'put', key: keyBytes(key), value: seal(keyBytes(key), value) }) as const
    const totals = encodeTotals({ nextId: 1, objects: 0, blocks: 0 })
    const checkpoint = pb.StoreCheckpoint.encode({ seq: 0 })
    await kv.batch([put(UUID_KEY, uuid), put(STATS_KEY, totals), put(CHECKPOINT_KEY, checkpoint), put(SUPERBLOCK_KEY, superblock)], {
      sync: true,
    })
  } finally {
    await kv.close()
  }
}

async function makeBlockFile(env: Pick<Env, 'disk'>, path: string, superblock: Uint8Array, logBytes: number): Promise<void> {
  const aside = `${path}/${FILES.block}.new`
  const file: DiskFile = await env.disk.open(aside, 'create')
  try {
    await file.truncate(0)
    const start = new Uint8Array(FIRST_LOG_BLOCK * BLOCK_BYTES + Math.min(logBytes, FIRST_LOG_BYTES))
    for (let copy = 0; copy < SUPERBLOCK_COPIES; copy++) start.set(superblock, copy * BLOCK_BYTES)
    await file.write(0, [start])
    await file.sync()
  } finally {
    await file.close()
  }
  await env.disk.syncDirectory(path)
  await env.disk.rename(aside, `${path}/${FILES.block}`)
}
