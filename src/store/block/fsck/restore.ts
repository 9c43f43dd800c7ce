// The first step of a repair. It restores what a store needs in order to open at all: the KV store, the block file with a superblock, and
// the records of the store's identity, totals and checkpoint.
import { pb } from '../../../../proto/mod.ts'
import { SepiolaError, silentLogger } from '../../../base/mod.ts'
import type { Disk, DiskFile, Env, Kv, KvOp } from '../../../env/mod.ts'
import { checkpointOp, kvOp } from '../checkpoint.ts'
import type { StoreFiles } from '../files.ts'
import {
  afterPrefix,
  type BinaryKey,
  CHECKPOINT_KEY,
  COLLECTION_PREFIX,
  fromKeyBytes,
  GARBAGE_PREFIX,
  keyBytes,
  META_PREFIX,
  OMAP_PREFIX,
  ONODE_PREFIX,
  readU64,
  SHARD_PREFIX,
  STATS_KEY,
  SUMMARY_PREFIX,
  TOMBSTONE_PREFIX,
  UUID_KEY,
} from '../keys.ts'
import {
  BLOCK_BYTES,
  DEFAULT_LOG_BYTES,
  DEFAULT_TUNABLES,
  FILES,
  FIRST_LOG_BLOCK,
  MAX_STORE_BYTES,
  MIN_LOG_BYTES,
  MIN_STORE_BYTES,
} from '../layout.ts'
import { loadState } from '../load.ts'
import { decodeOnode, decodeShard, newOnode, type Onode } from '../onode.ts'
import { decodeCollection } from '../parts.ts'
import { readLog } from '../replay.ts'
import { isSealed, printable, SEAL_BYTES } from '../seal.ts'
import { encodeTotals } from '../state.ts'
import { encodeSuperblock, SUPERBLOCK_COPIES, type Superblock } from '../superblock.ts'
import { copyIn, isValid, readFileCopies } from '../superblock-copies.ts'
import { type FsckError, type FsckKind, lossNote } from './report.ts'

export type RepairEnv = Pick<Env, 'disk' | 'kv'> & Partial<Pick<Env, 'random'>>

export interface Restoration {
  readonly errors: readonly FsckError[]
  /** The records that may have had newer versions. */
  readonly outdated: ReadonlySet<BinaryKey>
  /** The KV store still reports its loss, so that a repair that is interrupted learns of it again. */
  readonly isLossPending: boolean
  /** The least number of records that the salvage of the KV store could not read. */
  readonly lostRecords: number
}

const opened = (key: BinaryKey, sealed: Uint8Array | undefined): Uint8Array | undefined =>
  sealed && isSealed(key, '', sealed) ? sealed.subarray(0, -SEAL_BYTES) : undefined
const recordIn = (kv: Kv, key: BinaryKey): Uint8Array | undefined => opened(key, kv.get(keyBytes(key)))

async function* recordsUnder(kv: Kv, prefix: BinaryKey, last = false): AsyncGenerator<[BinaryKey, Uint8Array | undefined]> {
  const range = { gte: keyBytes(prefix), lt: keyBytes(afterPrefix(prefix)), ...(last && { reverse: true, limit: 1 }) }
  for await (const [bytes, sealed] of kv.iterate(range)) yield [fromKeyBytes(bytes), opened(fromKeyBytes(bytes), sealed)]
}

/** What the surviving records use. */
interface Usage {
  objects: number
  maxId: number
  /** The first used block from the usual start of the log on, and the block after the last used block. */
  afterLog: number
  end: number
}

async function usageOf(kv: Kv): Promise<Usage> {
  const usage = { objects: 0, maxId: 0, afterLog: Number.POSITIVE_INFINITY, end: 0 }
  const use = (...ids: number[]): void => void (usage.maxId = Math.max(usage.maxId, ...ids))
  const useBlocks = ({ map, mapped }: Onode): void => {
    for (const block of map.slice(0, mapped)) {
      if (block >= FIRST_LOG_BLOCK) usage.afterLog = Math.min(usage.afterLog, block)
      usage.end = Math.max(usage.end, block + 1)
    }
  }
  for await (const [key, value] of recordsUnder(kv, ONODE_PREFIX)) {
    usage.objects++
    if (!value) continue
    const { onode } = decodeOnode(value, () => printable(key))
    use(readU64(key, 1), onode.id, onode.omapId, onode.shareGroup, ...onode.omapLayers.map(({ id }) => id))
    useBlocks(onode)
  }
  for await (const [key, value] of recordsUnder(kv, SHARD_PREFIX)) {
    if (!value) continue
    const onode = newOnode(0)
    decodeShard(onode, 0, value, () => printable(key))
    use(readU64(key, 1))
    useBlocks(onode)
  }
  for await (const [key, value] of recordsUnder(kv, COLLECTION_PREFIX))
    if (value) use(...decodeCollection(printable(key), value).parts.map(({ id }) => id))
  for (const prefix of [GARBAGE_PREFIX, OMAP_PREFIX, TOMBSTONE_PREFIX])
    for await (const [key, value] of recordsUnder(kv, prefix, true)) if (value) use(readU64(key, 1))
  return usage
}

/** Places the log where no object has data: at its usual place if possible, and otherwise after the data. */
async function newSuperblock(disk: Disk, path: string, uuid: Uint8Array, usage: Usage, fileBytes: number): Promise<Superblock> {
  const roomBytes = Math.min(DEFAULT_LOG_BYTES, Math.floor((usage.afterLog - FIRST_LOG_BLOCK) / 2) * 2 * BLOCK_BYTES)
  const [logStart, logBytes] = roomBytes >= MIN_LOG_BYTES ? [FIRST_LOG_BLOCK, roomBytes] : [usage.end, DEFAULT_LOG_BYTES]
  const offered = fileBytes + (await disk.space(path)).freeBytes - logBytes
  const sizeBytes = Math.min(MAX_STORE_BYTES, Math.max(MIN_STORE_BYTES, usage.end * BLOCK_BYTES, offered - (offered % BLOCK_BYTES)))
  return { uuid, sizeBytes, logBytes, logStart }
}

async function writeSuperblock(file: DiskFile, superblock: Superblock): Promise<void> {
  await file.write(0, Array(SUPERBLOCK_COPIES).fill(encodeSuperblock(superblock)))
  await file.sync()
}

/** @returns undefined if the file is missing, or if no copy is intact. */
async function superblockAt(disk: Disk, path: string, mode: 'r' | 'rw'): Promise<Superblock | undefined> {
  if (!(await disk.stat(path))) return undefined
  const file = await disk.open(path, mode)
  try {
    return (await readFileCopies(file)).find(isValid)
  } finally {
    await file.close()
  }
}

/** These ops give the same result when they are applied again to a later state. */
const REPEATABLE = new Set(
  'touch write zero truncate remove setAttrs rmAttrs clearAttrs omapSet omapAppend omapRm omapRmRange omapClear omapSetHeader setMeta'.split(
    ' ',
  ),
)

class Restorer {
  readonly errors: FsckError[] = []
  readonly outdated = new Set<BinaryKey>()
  readonly #env: RepairEnv
  readonly #path: string
  readonly #blockPath: string
  #usage: Promise<Usage> | undefined

  constructor(env: RepairEnv, path: string) {
    this.#env = env
    this.#path = path
    this.#blockPath = `${path}/${FILES.block}`
  }
  note(kind: FsckKind, detail: string): void {
    this.errors.push({ kind, detail, repaired: true })
  }
  #usageIn(kv: Kv): Promise<Usage> {
    this.#usage ??= usageOf(kv)
    return this.#usage
  }
  #write(kv: Kv, ops: readonly KvOp[]): Promise<void> {
    return kv.batch([...ops, ...lossNote(this.errors)], { sync: true })
  }

  async run(kv: Kv, found: Superblock | undefined): Promise<void> {
    const { disk } = this.#env
    const uuid = recordIn(kv, UUID_KEY)
    if (found && uuid && !Buffer.from(uuid).equals(found.uuid)) return
    const superblock = found ?? (await this.#restoreBlockFile(kv, uuid))
    await this.#restoreRecords(kv, superblock, uuid === undefined)
    const isMissing = !recordIn(kv, CHECKPOINT_KEY)
    if (!isMissing && !this.outdated.has(CHECKPOINT_KEY)) return
    const blockFile = await disk.open(this.#blockPath, 'rw')
    const seq = await this.#checkpointFor({
      path: this.#path,
      superblock,
      damagedCopies: [],
      copiesAgree: true,
      blockFile,
      kv,
      close: async () => {},
    }).finally(() => blockFile.close())
    if (seq === undefined) return
    this.note('log', `the checkpoint is ${isMissing ? 'missing' : 'outdated'}${seq > 0 ? ', so the write-ahead log is not replayed' : ''}`)
    if (seq > 0 && (await this.#usageIn(kv)).objects === 0) await this.#keepBlockFile(superblock)
    await this.#write(kv, [checkpointOp({ seq })])
  }

  async #restoreBlockFile(kv: Kv, known: Uint8Array | undefined): Promise<Superblock> {
    const { disk, random } = this.#env
    const uuid = known ?? random?.bytes(16)
    if (!uuid) throw new SepiolaError('EIO', `the store in ${this.#path} has lost its identity`)
    const before = await disk.stat(this.#blockPath)
    const kept = known && copyIn(kv)
    const superblock = kept ?? (await newSuperblock(disk, this.#path, uuid, await this.#usageIn(kv), before?.size ?? 0))
    if (before?.size === 0) this.note('log', `${this.#blockPath} is empty, so the data of all objects is lost`)
    else if (before && kept) this.note('superblock', 'no copy in the block file is readable; both were restored from the metadata')
    else if (before)
      this.note('superblock', 'no copy is readable; the superblock was rebuilt, with the capacity that the file system offers')
    else this.note('log', `${this.#blockPath} is missing, so the data of all objects is lost`)
    await this.#write(kv, [])
    const file = await disk.open(this.#blockPath, before ? 'rw' : 'exclusive')
    await writeSuperblock(file, superblock).finally(() => file.close())
    await disk.syncDirectory(this.#path)
    return superblock
  }

  /** Restores the identity and the totals, and removes damaged store-wide values. */
  async #restoreRecords(kv: Kv, { uuid }: Superblock, lacksUuid: boolean): Promise<void> {
    const ops = lacksUuid ? [kvOp(UUID_KEY, uuid)] : []
    if (lacksUuid) this.note('record', "the record of the store's identity is lost")
    for await (const [key, value] of recordsUnder(kv, META_PREFIX)) {
      // The summary is derived from other records, so its damage is no loss.
      if (value || key.startsWith(SUMMARY_PREFIX)) continue
      this.note('record', `the metadata record ${printable(key)} is damaged`)
      ops.push(kvOp(key, undefined))
    }
    const stats = recordIn(kv, STATS_KEY)
    if (!stats) this.note('record', 'the record of the totals is lost')
    if (this.errors.every(({ kind }) => kind === 'superblock')) return
    // A replay assigns IDs, which must not be in use.
    const { objects, maxId } = await this.#usageIn(kv)
    const totals = stats ? pb.StoreStats.decode(stats) : { nextId: 1, objects, blocks: 0 }
    ops.push(kvOp(STATS_KEY, encodeTotals({ objects: totals.objects, blocks: totals.blocks, nextId: Math.max(totals.nextId, maxId + 1) })))
    await this.#write(kv, ops)
  }

  /**
   * Chooses the checkpoint for records that may be newer than the stored checkpoint. The log is replayed only if that cannot harm them.
   * @returns undefined if the stored checkpoint can stay.
   */
  async #checkpointFor(store: StoreFiles): Promise<number | undefined> {
    const record = recordIn(store.kv, CHECKPOINT_KEY)
    const checkpoint = record ? pb.StoreCheckpoint.decode(record) : new pb.StoreCheckpoint({ seq: 0 })
    if (store.superblock.logStart === 0) return record ? undefined : 0
    const { state } = await loadState(this.#env.disk, store, DEFAULT_TUNABLES, silentLogger)
    const { frames, missing, lastSeq } = await readLog(state, checkpoint)
    if (missing !== undefined) return lastSeq
    if (!record) return (await this.#usageIn(store.kv)).objects === 0 && state.collections.size === 0 ? 0 : lastSeq
    const ops = frames.flatMap(({ records }) => records.flatMap((one) => one.ops))
    return ops.every(({ op }) => REPEATABLE.has(op)) ? undefined : lastSeq
  }

  /** A store without object records would reuse all its blocks. The file is kept, in case the records turn up. */
  async #keepBlockFile(superblock: Superblock): Promise<void> {
    const { disk } = this.#env
    let number = 1
    while (await disk.stat(`${this.#blockPath}.damaged-${number}`)) number++
    await disk.rename(this.#blockPath, `${this.#blockPath}.damaged-${number}`)
    const file = await disk.open(this.#blockPath, 'exclusive')
    await writeSuperblock(file, superblock).finally(() => file.close())
    await disk.syncDirectory(this.#path)
    this.note('record', `the records of all objects are lost; the old block file is ${this.#blockPath}.damaged-${number}`)
  }
}

/**
 * @param isKnown other files show that the directory held a store, so it is repaired even if it has lost its superblock.
 * @throws SepiolaError EBUSY, ENOSPC, and EINVAL for a newer format.
 */
export async function restoreStore(env: RepairEnv, path: string, isKnown: boolean): Promise<Restoration> {
  const { disk } = env
  const restorer = new Restorer(env, path)
  const { errors, outdated } = restorer
  let isLossPending = false
  let lostRecords = 0
  if (!isKnown && !(await superblockAt(disk, `${path}/${FILES.block}`, 'r'))) return { errors, outdated, isLossPending, lostRecords }
  const lock = await disk.lock(`${path}/${FILES.lock}`)
  try {
    // A block file that cannot be written must stop the repair before it replaces the KV store.
    const superblock = await superblockAt(disk, `${path}/${FILES.block}`, 'rw')
    const kv = await env.kv.open(`${path}/${FILES.kv}`, {
      salvage: true,
      onOutdated: (key) => void outdated.add(fromKeyBytes(key)),
      onLostRecords: (count) => void (lostRecords += count),
      onDamage(what) {
        isLossPending = true
        restorer.note('log', what)
      },
    })
    await restorer.run(kv, superblock).finally(() => kv.close())
  } finally {
    await lock.release()
  }
  return { errors, outdated, isLossPending, lostRecords }
}
