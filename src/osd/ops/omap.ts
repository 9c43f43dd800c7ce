// Steps on an object's omap, which is a header and key-value pairs in byte order.
import { OpCode, type pb } from '../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES, nameStartsWith, packPairs } from '../../base/mod.ts'
import { MAX_OMAP_VALUE_BYTES, type OmapRange, type PackedOmapPage } from '../../store/mod.ts'
import { checkAreNames, checkOmapKey } from './names.ts'
import { firstOfGroups } from './omap-groups.ts'
import { type OpContext, type StepTable, valueResult } from './op-context.ts'
import { fail, type StepResult } from './result.ts'

const PAGE_MAX = 1000
const PAGE_BYTES_MAX = 4 << 20

const isWithin = (key: string, { gte, lt }: { gte: string; lt: string }): boolean =>
  compareUtf8(key, gte) >= 0 && (lt === '' || compareUtf8(key, lt) < 0)

/** Whether an earlier step has removed the stored value of this key. */
const isHidden = (run: OpContext, key: string): boolean =>
  run.fresh || run.omapCleared || run.omapRanges.some((range) => isWithin(key, range))

export async function omapValues(run: OpContext, keys: readonly string[]): Promise<Map<string, Uint8Array>> {
  checkAreNames(keys)
  const stored = keys.filter((key) => !run.omap.has(key) && !isHidden(run, key))
  const values = stored.length > 0 ? await run.store.omapGet(run.cid, run.oid, stored) : new Map<string, Uint8Array>()
  for (const key of keys) {
    const own = run.omap.get(key)
    if (own !== undefined) values.set(key, own)
  }
  return values
}
async function getByKeys(run: OpContext, keys: readonly string[]): Promise<StepResult> {
  run.mustExist()
  run.nameOmapKeys(keys.length)
  const values = await omapValues(run, keys)
  return valueResult({ pairs: [...values].sort(([a], [b]) => compareUtf8(a, b)).map(([key, value]) => ({ key, value })) })
}

const limitOf = (max: number, bound: number): number => (max === 0 ? bound : Math.min(max, bound))
const rangeOf = (after: string | undefined, prefix: string, max: number): OmapRange =>
  after === undefined ? { prefix, max } : { after, prefix, max }
/** Whether no earlier step has changed the omap, so that the store's page is the result. */
const isUnchanged = (run: OpContext): boolean => run.omap.size === 0 && run.omapRanges.length === 0 && !run.fresh && !run.omapCleared

interface Page {
  readonly pairs: pb.KeyValue.$Properties[]
  readonly more: boolean
}
async function get(run: OpContext, after: string | undefined, prefix: string, max: number): Promise<StepResult> {
  run.mustExist()
  return valueResult({ ...(await omapPage(run, after, prefix, max)) })
}
async function storedPacked(run: OpContext, range: OmapRange): Promise<PackedOmapPage | undefined> {
  const page = isUnchanged(run) ? await run.store.omapPacked?.(run.cid, run.oid, range) : undefined
  return page && page.bytes.length <= PAGE_BYTES_MAX ? page : undefined
}
const packedResult = ({ bytes, more }: PackedOmapPage): StepResult => ({ result: { rval: 0, dataLen: bytes.length, more }, data: [bytes] })

/** Returns the entries as data if the store can pack them, and as pairs otherwise. */
async function getPacked(run: OpContext, after: string | undefined, prefix: string, max: number): Promise<StepResult> {
  run.mustExist()
  const page = await storedPacked(run, rangeOf(after, prefix, limitOf(max, PAGE_MAX)))
  return page ? packedResult(page) : get(run, after, prefix, max)
}
/** Like `getPacked`, but returns only the first key of each group. */
async function getGroups(run: OpContext, after: string | undefined, prefix: string, max: number, delimiter: string): Promise<StepResult> {
  run.mustExist()
  checkAreNames([prefix, delimiter])
  const read = async (from: string | undefined, size: number): Promise<PackedOmapPage> => {
    const packed = await storedPacked(run, rangeOf(from, prefix, size))
    if (packed) return packed
    const { pairs, more } = await omapPage(run, from, prefix, size)
    return { bytes: packPairs(pairs.map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES])), more }
  }
  return packedResult(await firstOfGroups({ after, prefix, delimiter, max: limitOf(max, PAGE_MAX), bytesMax: PAGE_BYTES_MAX }, run, read))
}
async function getKeys(run: OpContext, after: string | undefined, prefix: string, max: number): Promise<StepResult> {
  run.mustExist()
  const { pairs, more } = await omapPage(run, after, prefix, max)
  return valueResult({ pairs: pairs.map(({ key }) => ({ key })), more })
}
/** If `after` is undefined, the page starts with the first key, which may be the empty string. */
export async function omapPage(run: OpContext, after: string | undefined, prefix: string, max: number, bound = PAGE_MAX): Promise<Page> {
  const limit = limitOf(max, bound)
  if (isUnchanged(run)) {
    const page = await run.store.omapRange(run.cid, run.oid, { ...rangeOf(after, prefix, limit), mayUseCache: true })
    return boundedPage(page.pairs, limit, page.more)
  }
  const isBehind = (key: string): boolean => after === undefined || compareUtf8(key, after) > 0
  const own = [...run.omap].filter(([key, value]) => value !== undefined && nameStartsWith(key, prefix) && isBehind(key))
  const found = new Map<string, Uint8Array>(own as [string, Uint8Array][])
  let more = false
  let cursor = after
  while (!run.fresh && !run.omapCleared) {
    const page = await run.store.omapRange(run.cid, run.oid, rangeOf(cursor, prefix, limit))
    for (const [key, value] of page.pairs) if (!run.omap.has(key) && !isHidden(run, key)) found.set(key, value)
    cursor = page.pairs.at(-1)?.[0] ?? cursor
    more = page.more
    if (!page.more || found.size >= limit) break
  }
  // Keys after the last stored key that was read belong to a later page.
  const last = cursor
  let sorted = [...found].sort(([a], [b]) => compareUtf8(a, b))
  if (more && last !== undefined) sorted = sorted.filter(([key]) => compareUtf8(key, last) <= 0)
  return boundedPage(sorted, limit, more)
}
function boundedPage(sorted: readonly (readonly [string, Uint8Array])[], limit: number, more: boolean): Page {
  const pairs: pb.KeyValue.$Properties[] = []
  let bytes = 0
  for (const [key, value] of sorted) {
    if (pairs.length >= limit || (bytes > 0 && bytes + value.length > PAGE_BYTES_MAX)) return { pairs, more: true }
    pairs.push({ key, value })
    bytes += key.length + value.length
  }
  return { pairs, more }
}
async function getHeader(run: OpContext): Promise<StepResult> {
  run.mustExist()
  const stored = run.fresh ? undefined : await run.store.omapHeader(run.cid, run.oid)
  return valueResult({ value: run.header ?? stored ?? EMPTY_BYTES })
}

function set(run: OpContext, list: readonly pb.KeyValue.$Properties[]): StepResult {
  run.nameOmapKeys(list.length)
  const pairs = list.map(({ key, value }) => [checkOmapKey(key ?? ''), value ?? EMPTY_BYTES] as const)
  if (pairs.some(([, value]) => value.length > MAX_OMAP_VALUE_BYTES)) fail('E2BIG')
  run.create()
  for (const [key, value] of pairs) run.omap.set(key, value)
  if (pairs.length > 0) run.changes.push({ op: 'omapSet', pairs })
  return undefined
}
function setHeader(run: OpContext, header: Uint8Array): StepResult {
  if (header.length > MAX_OMAP_VALUE_BYTES) fail('E2BIG')
  run.create()
  run.header = header
  run.changes.push({ op: 'omapSetHeader', header })
  return undefined
}
function rm(run: OpContext, keys: readonly string[]): StepResult {
  run.mustExist()
  run.nameOmapKeys(keys.length)
  checkAreNames(keys)
  for (const key of keys) run.omap.set(key, undefined)
  if (keys.length > 0) run.changes.push({ op: 'omapRm', keys })
  return undefined
}
function rmRange(run: OpContext, gte: string, lt: string): StepResult {
  run.mustExist()
  for (const key of run.omap.keys()) if (isWithin(key, { gte, lt })) run.omap.delete(key)
  run.omapRanges.push({ gte, lt })
  run.changes.push({ op: 'omapRmRange', gte, lt })
  return undefined
}

export const omapSteps: StepTable = {
  [OpCode.omapGet]: (run, op) =>
    op.packed && op.delimiter
      ? getGroups(run, op.after ?? undefined, op.prefix ?? '', op.max ?? 0, op.delimiter)
      : (op.packed ? getPacked : get)(run, op.after ?? undefined, op.prefix ?? '', op.max ?? 0),
  [OpCode.omapGetKeys]: (run, op) => getKeys(run, op.after ?? undefined, op.prefix ?? '', op.max ?? 0),
  [OpCode.omapGetByKeys]: (run, op) => getByKeys(run, op.keys ?? []),
  [OpCode.omapGetHeader]: getHeader,
  [OpCode.omapSet]: (run, op) => set(run, op.pairs ?? []),
  [OpCode.omapSetHeader]: (run, op) => setHeader(run, op.value ?? EMPTY_BYTES),
  [OpCode.omapRm]: (run, op) => rm(run, op.keys ?? []),
  [OpCode.omapRmRange]: (run, op) => rmRange(run, op.after ?? '', op.until ?? ''),
  [OpCode.omapClear]: (run) => {
    run.mustExist()
    run.clearOmap()
    run.changes.push({ op: 'omapClear' })
    return undefined
  },
}
