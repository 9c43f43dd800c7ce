// The damage list: the RADOS objects that cannot be read, grouped by the S3 object, file or image that they belong to. An object that no
// search resolves keeps its RADOS name, so nothing is left out. No step waits without a limit.
import { isError, pgIdString, SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import { damagedPgs, stillUnreadable, unreadableObjects } from '../../librados/unreadable.ts'
import { searchCephfs } from './cephfs.ts'
import { searchRbd } from './rbd.ts'
import { searchS3 } from './s3.ts'
import { type ScanOptions, scanAll } from './scan.ts'
import type { ByteRange, DamagedObject, DamageEntry, DamageList, Owner, Search } from './types.ts'

export interface DamageOptions extends Partial<ScanOptions> {
  /** Whether to read all data first. Otherwise the list has only what reads and scrubs have found so far. */
  readonly scan?: boolean | undefined
  /** Whether to ask every PG. The monitors learn only after some seconds which PGs have damage. */
  readonly asksAll?: boolean | undefined
  /** Limits the list to some RADOS objects. */
  readonly only?: ((object: DamagedObject) => boolean) | undefined
}
type Searcher = (rados: Rados, objects: readonly DamagedObject[], search: Search) => Promise<void>
interface Resolved {
  readonly owner: Owner | 'deleted'
  readonly ranges: readonly ByteRange[] | undefined
}

/** A search is given up after this long without progress. */
const STALLED_MS = 15_000
const PGS_NAMED_MAX = 10
const SEARCHES: readonly (readonly [string, Searcher])[] = [
  ['S3 keys', searchS3],
  ['images', searchRbd],
  ['files', searchCephfs],
]

const pgsText = (pgids: readonly string[]): string =>
  pgids.slice(0, PGS_NAMED_MAX).join(', ') + (pgids.length > PGS_NAMED_MAX ? ` and ${pgids.length - PGS_NAMED_MAX} more` : '')

/** @throws RadosError ETIMEDOUT if the monitors do not answer, EACCES. */
export async function listDamage(rados: Rados, options: DamageOptions = {}): Promise<DamageList> {
  const { signal = new AbortController().signal, onProgress } = options
  const { pgids: scanned = [], skipped = [] } = options.scan ? await scanAll(rados, { signal, onProgress }) : {}
  const { pgs, num_unknown: unknown } = await damagedPgs(rados, signal)
  // The monitors may not have the results of the last scrubs yet.
  const all = options.asksAll ? [...rados.osdMap.pools.keys()].flatMap((pool) => Array.from(rados.osdMap.pgsOfPool(pool), pgIdString)) : []
  const { objects, more, silent } = await unreadableObjects(
    rados,
    [...new Set([...scanned, ...all, ...pgs.map(({ pgid }) => pgid)])],
    signal,
  )
  const warnings = [
    ...(skipped.length > 0
      ? [`these PGs were not scanned because they are splitting, merging, or not active and clean: ${pgsText(skipped)}`]
      : []),
    ...(silent.length > 0 ? [`the damage in these PGs is not listed because they are not active: ${pgsText(silent)}`] : []),
    ...(unknown > 0 && !options.scan && !options.asksAll ? [`${unknown} PGs have not reported yet, so their damage is not listed`] : []),
  ]
  if (objects.length > 0) await rados.waitForLatestOsdMap()
  const poolOf = (pgid: string): string => rados.osdMap.pools.get(Number.parseInt(pgid, 10))?.name ?? pgid
  const resolved = new Map<DamagedObject, Resolved[]>()
  let remaining: DamagedObject[] = []
  // A second round has only clones, so it is the last.
  for (let listed = objects; listed.length > 0; ) {
    const damaged = listed.map((object) => ({ pool: poolOf(object.pgid), ...object })).filter(options.only ?? (() => true))
    for (const [what, searcher] of SEARCHES) {
      const left = damaged.filter((object) => !resolved.has(object))
      const failure = left.length > 0 && (await runSearch(rados, searcher, left, resolved, signal))
      if (failure) warnings.push(`the search for ${what} ended early, so some objects have only their RADOS names: ${failure}`)
    }
    const { kept, clones } = await stillUnreadable(rados, damaged, signal)
    remaining = remaining.concat(kept)
    listed = clones
  }
  const deleted = remaining.filter((object) => resolved.get(object)?.[0]?.owner === 'deleted').length
  return { damage: entriesOf(remaining, resolved), more, deleted_objects: deleted, warnings }
}

/** Adds the results of a search to `resolved`. @returns the reason if it ended early. */
async function runSearch(
  rados: Rados,
  searcher: Searcher,
  objects: readonly DamagedObject[],
  resolved: Map<DamagedObject, Resolved[]>,
  outer: AbortSignal,
): Promise<string | undefined> {
  const { clock, timers } = rados.env
  const over = new AbortController()
  const signal = AbortSignal.any([outer, over.signal])
  let advancedMs = clock.monotonic()
  const watchdog = timers.every(1000, () => {
    if (clock.monotonic() - advancedMs >= STALLED_MS)
      over.abort(new SepiolaError('ETIMEDOUT', `no answer within ${STALLED_MS / 1000} seconds`))
  })
  const search: Search = {
    signal,
    progress: () => void (advancedMs = clock.monotonic()),
    found: (object, owner, ranges) => void (signal.aborted || resolved.set(object, [{ owner, ranges }])),
    alsoFound: (object, owner, ranges) => void (signal.aborted || resolved.get(object)?.push({ owner, ranges })),
  }
  try {
    const aborted = new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
    await Promise.race([searcher(rados, objects, search), aborted])
    return undefined
  } catch (error) {
    outer.throwIfAborted()
    return isError(error) ? error.message : String(error)
  } finally {
    watchdog.cancel()
  }
}

function byRadosName({ pool, namespace, oid, snap, offset, length }: DamagedObject): Resolved {
  const part = [...(namespace === '' ? [] : [`namespace ${namespace}`]), ...(snap === 0 ? [] : [`clone ${snap}`])].join(', ')
  return {
    owner: { name: `rados:${pool}/${oid}`, type: 'rados', pool, namespace, oid, snap, ...(part ? { part } : {}) },
    ranges: length > 0 ? [{ offset, length }] : undefined,
  }
}

/** Sorts ranges, and joins adjacent ranges. */
function joinedRanges(ranges: readonly ByteRange[]): ByteRange[] {
  const joined: ByteRange[] = []
  for (const { offset, length } of ranges.toSorted((a, b) => a.offset - b.offset)) {
    const last = joined.at(-1)
    if (!last || last.offset + last.length < offset) joined.push({ offset, length })
    else joined[joined.length - 1] = { offset: last.offset, length: Math.max(last.length, offset + length - last.offset) }
  }
  return joined
}

function entriesOf(objects: readonly DamagedObject[], resolved: ReadonlyMap<DamagedObject, readonly Resolved[]>): DamageEntry[] {
  const found = objects.flatMap((object) =>
    (resolved.get(object) ?? [byRadosName(object)]).flatMap(({ owner, ranges }) =>
      owner === 'deleted' ? [] : [{ object, owner, ranges }],
    ),
  )
  const entries = [...Map.groupBy(found, ({ owner }) => JSON.stringify({ ...owner, part: undefined })).values()].map(
    (group): DamageEntry => {
      const parts = [...new Set(group.flatMap(({ owner }) => owner.part ?? []))]
      return {
        ...(group[0] as (typeof group)[0]).owner,
        ...(parts.length > 0 ? { part: parts.join('; ') } : {}),
        state: group.some(({ object }) => object.state === 'unfound') ? 'unfound' : 'unreadable',
        ranges: group.every(({ ranges }) => ranges) ? joinedRanges(group.flatMap(({ ranges }) => ranges ?? [])) : [],
        objects: [...new Set(group.map(({ object }) => object))],
      }
    },
  )
  return entries.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0))
}

const RANGES_SHOWN = 4

/** Describes what is wrong with an entry, in a few words. */
export function damageText({ state, part, ranges }: DamageEntry): string {
  const shown = ranges.slice(0, RANGES_SHOWN).map(({ offset, length }) => `${offset}-${offset + length - 1}`)
  const bytes = `bytes ${shown.join(', ')}${ranges.length > shown.length ? ` and ${ranges.length - shown.length} more ranges` : ''}`
  const details = [...(part === undefined ? [] : [part]), ...(ranges.length > 0 ? [bytes] : [])]
  return details.length > 0 ? `${state}: ${details.join(', ')}` : state
}
