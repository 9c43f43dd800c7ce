// Notices a block file that ends before blocks that are in use, as after an interrupted copy. The file's length is the only cheap evidence,
// and it disappears when the file grows again. The affected objects are therefore recorded before the mount writes to the file.
import { Damage } from '../damage.ts'
import { decodeSuspects, encodeSuspects, SUSPECTS, SUSPECTS_MAX } from '../suspects.ts'
import type { ObjectKey } from '../types.ts'
import { kvOp } from './checkpoint.ts'
import { metaKey, ONODE_PREFIX, parseOnodeKey } from './keys.ts'
import type { StoreState } from './state.ts'

/** A block that only the log holds has not been written to its place yet, so that place may be beyond the end. */
const isCutOff = (state: StoreState, block: number): boolean => block >= state.file.blocks && !state.deferred(block)

function countCutOff(state: StoreState): number {
  const { allocator, file, open } = state
  const freed = new Set(open.freed)
  let count = 0
  for (let block = file.blocks; block < allocator.highWater; block++)
    if (allocator.isValid(block) && allocator.isUsed(block) && !freed.has(block) && isCutOff(state, block)) count++
  return count
}

function earlierSuspects({ view }: StoreState): ObjectKey[] {
  try {
    return decodeSuspects(Buffer.from(view.get(metaKey(SUSPECTS)) ?? []).toString())
  } catch (error) {
    if (!(error instanceof Damage)) throw error
    return []
  }
}

/** Adds the objects that have lost data to the store's suspects. Call it after the replay. It reads no record if the file is long enough. */
export async function noteShortFile(state: StoreState): Promise<void> {
  const { cache, file, log, view } = state
  const blocks = countCutOff(state)
  if (blocks === 0) return
  log.error({ fileBlocks: file.blocks, blocks }, 'the block file ends before blocks that are in use, so their data is lost')
  const suspects = new Map(earlierSuspects(state).map((oid) => [JSON.stringify(oid), oid]))
  cache.makeRecords()
  for await (const { key } of view.under(ONODE_PREFIX)) {
    if (suspects.size >= SUSPECTS_MAX) break
    const { onode } = cache.slot(key)
    const oid = parseOnodeKey(key)?.oid
    if (oid && onode?.map.slice(0, onode.mapped).some((block) => block !== 0 && isCutOff(state, block)))
      suspects.set(JSON.stringify(oid), oid)
  }
  const value = Buffer.from(encodeSuspects([...suspects.values()]))
  await view.kv.batch([kvOp(metaKey(SUSPECTS), value)], { sync: true })
  // The replay may have left another value in memory, which the next checkpoint would write.
  view.put(metaKey(SUSPECTS), value)
}
