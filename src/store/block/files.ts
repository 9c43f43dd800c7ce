// Opens the files of a block store and reads its identity, totals and checkpoint records.

import { pb } from '../../../proto/mod.ts'
import { causedBy } from '../../base/causes.ts'
import { SepiolaError } from '../../base/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import { type DiskFile, type Env, type Kv, type KvOpenOptions, MixedFiles } from '../../env/mod.ts'
import { type BinaryKey, CHECKPOINT_KEY, keyBytes, STATS_KEY, UUID_KEY } from './keys.ts'
import { FILES } from './layout.ts'
import { decodeRecord } from './onode.ts'
import { printable, unseal } from './seal.ts'
import type { StoreTotals } from './state.ts'
import { type ChosenSuperblock, chooseSuperblock, isValid, readFileCopies } from './superblock-copies.ts'

export interface StoreFiles extends ChosenSuperblock {
  readonly path: string
  readonly blockFile: DiskFile
  readonly kv: Kv
  close(): Promise<void>
}

const repairAdvice = (path: string): string =>
  `run 'sepiola objectstore fsck ${shellWord(path)} --repair', which keeps what is readable and lists what is lost`

/** Locks the directory and opens its files. @throws SepiolaError ENOENT, EINVAL (not a Sepiola store), EIO (damaged), EBUSY (in use). */
export async function openFiles(env: Pick<Env, 'disk' | 'kv'>, path: string, options?: KvOpenOptions): Promise<StoreFiles> {
  const { disk } = env
  if (!(await disk.stat(`${path}/${FILES.block}`))) throw new SepiolaError('ENOENT', `no block store found in ${path}`)
  const undo: (() => Promise<void>)[] = []
  const close = async (): Promise<void> => {
    for (let step = undo.pop(); step; step = undo.pop()) await step()
  }
  try {
    const lock = await disk.lock(`${path}/${FILES.lock}`)
    undo.push(() => lock.release())
    const blockFile = await disk.open(`${path}/${FILES.block}`, 'rw')
    undo.push(() => blockFile.close())
    const copies = await readFileCopies(blockFile)
    // Opening a KV store that does not exist would create it.
    if (!(await disk.stat(`${path}/${FILES.kv}`)))
      throw copies.some(isValid)
        ? new SepiolaError('EIO', `${path}/${FILES.kv} is missing`)
        : new SepiolaError('EINVAL', 'this is not a block store')
    const kv = await env.kv.open(`${path}/${FILES.kv}`, options)
    undo.push(() => kv.close())
    const opened = { path, blockFile, kv, close }
    return { ...opened, ...(await chooseSuperblock(opened, copies, await readSealed(kv, UUID_KEY))) }
  } catch (error) {
    await close()
    const what = `opening the store in ${path}`
    if (!(error instanceof SepiolaError) || error instanceof MixedFiles) throw error
    // The KV store's errors already have this prefix.
    const text = error.message.startsWith(what) ? error.message : `${what}: ${error.message}`
    if (error.code !== 'EIO') throw new SepiolaError(error.code, text, { cause: error, retriable: error.retriable })
    throw causedBy(new SepiolaError('EIO', `${text}; ${repairAdvice(path)}`, { cause: error }), { kind: 'repair-advised' })
  }
}

async function readSealed(kv: Kv, key: BinaryKey): Promise<Uint8Array> {
  const value = kv.get(keyBytes(key))
  if (!value) throw new SepiolaError('EIO', `the metadata record ${printable(key)} is missing`)
  return unseal(key, value)
}

export async function readTotals(kv: Kv): Promise<StoreTotals & { summarySum: number | undefined }> {
  const record = await readSealed(kv, STATS_KEY)
  const { nextId, objects, blocks, summarySum } = decodeRecord(
    () => pb.StoreStats.decode(record),
    () => 'the totals',
  )
  return { nextId, objects, blocks, summarySum: summarySum ?? undefined }
}
export async function readCheckpoint(kv: Kv): Promise<pb.StoreCheckpoint> {
  const record = await readSealed(kv, CHECKPOINT_KEY)
  return decodeRecord(
    () => pb.StoreCheckpoint.decode(record),
    () => 'the checkpoint',
  )
}
