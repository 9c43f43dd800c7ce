// Chooses the trials of a sweep. Every file gets a bad sector, is truncated and is deleted. Every kind of file gets runs of bad, stale and
// misplaced sectors. Further sectors are sampled, and each large object has at least one of them.
import { readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import { SECTOR_DAMAGES } from '../support/sector-damage.ts'
import { bytesAt, type Folders, filesIn, type Source } from './folders.ts'
import { alignmentOf, BLOCK_BYTES, isBlockFile, isKvFile, kindOf, partOf, RUN_BYTES_MAX, SECTOR_BYTES } from './kinds.ts'
import { ownersOf } from './objects.ts'

const LEASED_SECTORS_MIN = (1 << 20) / SECTOR_BYTES
/** How often a place is drawn before the plan accepts that a fault cannot change a kind of file. */
const DRAWS_MAX = 50

const BAD_SECTORS = [...SECTOR_DAMAGES, 'unreadable'] as const
/**
 * Damage beyond the guarantee. `unprotected` is a run of garbage in a KV store that has also lost its folder `recovery`. `replaced` puts
 * the file of another server in the file's place.
 */
const WORSE_DAMAGES = ['truncated', 'deleted', 'unprotected', 'replaced'] as const

export interface Trial {
  /** The path within the server's folder. */
  readonly file: string
  /** The kind of the file, and for a block file the part in which the damage begins. */
  readonly kind: string
  readonly how: (typeof BAD_SECTORS)[number] | 'stale' | 'misplaced' | (typeof WORSE_DAMAGES)[number]
  /** The start of the run, or the file's length after a truncation. */
  readonly offset: number
  /** The length of the run. */
  readonly length: number
  /** Where stale or misplaced sectors come from. */
  readonly source?: Source
  /** The sector belongs to an object that was staged, and that the gateway reads under a lease. */
  readonly isLeased?: boolean
  /** The trial belongs to the table of every kind of file with every fault. */
  readonly isOfTable?: boolean
}
type Sector = Pick<Trial, 'file' | 'kind' | 'offset'>
type Run = Sector & Pick<Trial, 'length'>

export const isBeyondGuarantee = (trial: Trial): boolean => WORSE_DAMAGES.some((how) => how === trial.how)

export function describeTrial({ file, kind, how, offset, length, source }: Trial): string {
  const part = kind.includes(' ') ? ` (${kind.split(' ').at(-1)})` : ''
  const place = how === 'deleted' || how === 'replaced' ? '' : how === 'truncated' ? ` at ${offset}` : ` at ${offset}+${length}`
  return `${file}${part} ${how}${place}${source ? ` from ${source.folder}/${source.file} at ${source.offset}` : ''}`
}

/** Lists the sectors of a folder. Of a block file, it lists only the sectors that hold something. */
function sectorsOf(dir: string): (Sector & { readonly owner: number | undefined })[] {
  return filesIn(dir)
    .filter((file) => basename(file) !== 'reserve')
    .flatMap((file) => {
      const bytes = readFileSync(join(dir, file))
      const offsets = Array.from({ length: Math.ceil(bytes.length / SECTOR_BYTES) }, (_, i) => i * SECTOR_BYTES)
      return offsets.flatMap((offset) => {
        if (!isBlockFile(file)) return { file, kind: kindOf(file), offset, owner: undefined }
        const sector = bytes.subarray(offset, offset + SECTOR_BYTES)
        if (!sector.some((byte) => byte !== 0)) return []
        const [owner] = ownersOf(sector)
        return { file, kind: `${kindOf(file)} ${partOf(bytes, offset)}`, offset, owner }
      })
    })
}

class Planner {
  readonly #folders: Folders
  readonly #random: SimRandom
  readonly #sectors: ReturnType<typeof sectorsOf>
  readonly #byKind: Map<string, Sector[]>
  readonly #foreignByKind: Map<string, Sector[]>

  constructor(folders: Folders, random: SimRandom) {
    this.#folders = folders
    this.#random = random
    this.#sectors = sectorsOf(folders.pathOf('original'))
    this.#byKind = Map.groupBy(this.#sectors, ({ kind }) => kind)
    this.#foreignByKind = Map.groupBy(sectorsOf(folders.pathOf('foreign')), ({ kind }) => kind)
  }
  #sizeOf(file: string): number {
    return statSync(join(this.#folders.pathOf('original'), file)).size
  }

  /** Damages each file once in each of the simple ways. */
  *ofFiles(): Generator<Trial> {
    for (const file of filesIn(this.#folders.pathOf('original'))) {
      const size = this.#sizeOf(file)
      const whole = { file, kind: kindOf(file), offset: 0, length: 0 }
      yield { ...whole, how: 'deleted' }
      if (size === 0) continue
      // The block file has its own trials for each of its parts.
      if (isBlockFile(file)) continue
      const offset = SECTOR_BYTES * this.#random.below(Math.ceil(size / SECTOR_BYTES))
      for (const how of BAD_SECTORS) yield { ...whole, how, offset, length: SECTOR_BYTES }
      yield { ...whole, how: 'truncated', offset: Math.floor(size / 2) }
    }
  }

  /** Samples single sectors from groups, so that the sample is not spent on the large objects. */
  *ofSectors(count: number): Generator<Trial> {
    const random = this.#random
    const groups = (test: (sector: ReturnType<typeof sectorsOf>[number]) => unknown, nameOf: typeof test): Sector[][] => [
      ...Map.groupBy(this.#sectors.filter(test), nameOf).values(),
    ]
    const objects = groups(
      ({ owner }) => owner !== undefined,
      ({ owner }) => owner,
    )
    const files = groups(
      ({ file }) => !isBlockFile(file),
      ({ file, offset }) => `${file} ${offset >> 13}`,
    )
    const records = groups(
      ({ file, owner }) => isBlockFile(file) && owner === undefined,
      ({ offset }) => offset >> 12,
    )
    const damaged = ({ file, kind, offset }: Sector): Trial[] =>
      BAD_SECTORS.map((how) => ({ file, kind, offset, length: SECTOR_BYTES, how }))
    for (const all of objects.filter(({ length }) => length >= LEASED_SECTORS_MIN))
      yield* damaged(random.pick(all)).map((trial) => ({ ...trial, isLeased: true }))
    const kinds = [files, objects, records]
    const chosen = new Set<Sector>()
    for (let draw = 0; chosen.size < Math.min(count, this.#sectors.length); draw++)
      chosen.add(random.pick(random.pick(kinds[draw % kinds.length] as Sector[][])))
    for (const sector of chosen) yield* damaged(sector)
  }

  /** Gives each kind of file each fault with a page, with a random number of sectors, and with the longest run. */
  *ofKinds(): Generator<Trial> {
    const random = this.#random
    for (const sectors of this.#byKind.values()) {
      const isSmall = sectors.every(({ file }) => this.#sizeOf(file) <= BLOCK_BYTES)
      const someBytes = SECTOR_BYTES * (1 + random.below(RUN_BYTES_MAX / SECTOR_BYTES))
      for (const length of isSmall ? [BLOCK_BYTES] : [BLOCK_BYTES, someBytes, RUN_BYTES_MAX]) {
        const draw = (alignment = SECTOR_BYTES): Run => this.#runIn(sectors, length, alignment)
        // Zeros are also what a lost write leaves of a file that is written only once.
        for (const how of isSmall ? (['zeros'] as const) : (['garbage', 'zeros', 'unreadable'] as const)) yield { ...draw(), how }
        yield* this.#changing('stale', () => this.#stale(draw()))
        for (const folder of ['original', 'foreign'] as const) yield* this.#changing('misplaced', () => this.#misplaced(draw, folder))
      }
      const { file, kind, offset } = random.pick(sectors)
      if (!isSmall) yield { file, kind, how: 'truncated', offset: kind.endsWith('superblock') ? 0 : offset, length: 0 }
      if (kind.endsWith('superblock'))
        yield { file, kind, how: 'replaced', offset: 0, length: 0, source: { folder: 'foreign', file, offset: 0 } }
      if (isKvFile(file) && !file.includes('/recovery/')) yield { ...this.#runIn(sectors, someBytes, SECTOR_BYTES), how: 'unprotected' }
    }
  }

  /** Draws a run that begins at or just before one of the sectors. It moves back from the file's end until it has its full length. */
  #runIn(sectors: readonly Sector[], length: number, alignment: number): Run {
    const { file, kind, offset } = this.#random.pick(sectors)
    const size = this.#sizeOf(file)
    const wanted = Math.min(offset, Math.max(0, size - length + SECTOR_BYTES - 1))
    const start = wanted - (wanted % alignment)
    return { file, kind, offset: start, length: Math.min(length, size - start) }
  }

  /** Yields the first drawn trial whose source differs from the sectors that it replaces. */
  *#changing(how: 'stale' | 'misplaced', draw: () => (Run & { source: Source }) | undefined): Generator<Trial> {
    for (let draws = 0; draws < DRAWS_MAX; draws++) {
      const run = draw()
      if (!run) continue
      const own = bytesAt(this.#folders, { folder: 'original', file: run.file, offset: run.offset }, run.length)
      if (!own.equals(bytesAt(this.#folders, run.source, run.length))) return yield { ...run, how }
    }
  }

  /**
   * A lost write leaves what the place held before: the same file at an earlier time, or its predecessor, whose blocks the file system has
   * reused. What had not been written yet reads as zeros.
   */
  #stale(run: Run): Run & { source: Source } {
    const folder = this.#random.pick(this.#folders.earlier)
    const files = filesIn(this.#folders.pathOf(folder))
    const predecessor = files.findLast((file) => kindOf(file) === kindOf(run.file))
    const file = files.includes(run.file) ? run.file : (predecessor ?? run.file)
    return { ...run, source: { folder, file, offset: run.offset } }
  }

  /**
   * A misdirected write brings sectors that were meant for a similar place, in this server or in another server on the same disk. Both
   * places are aligned alike, so the records that arrive have valid checksums.
   */
  #misplaced(draw: (alignment: number) => Run, folder: 'original' | 'foreign'): (Run & { source: Source }) | undefined {
    const { file, kind } = draw(SECTOR_BYTES)
    const alignment = alignmentOf(file)
    const run = draw(alignment)
    const nameOf = (one: string): string => basename(one)
    const similar = [...(folder === 'original' ? this.#byKind : this.#foreignByKind)].filter(([other]) => nameOf(other) === nameOf(kind))
    if (similar.length === 0) return undefined
    const from = this.#random.pick(this.#random.pick(similar)[1])
    return { ...run, source: { folder, file: from.file, offset: from.offset - (from.offset % alignment) } }
  }
}

export function planTrials(folders: Folders, sectors: number, random: SimRandom): Trial[] {
  const planner = new Planner(folders, random)
  return [...planner.ofFiles(), ...planner.ofSectors(sectors), ...planner.ofKinds().map((trial) => ({ ...trial, isOfTable: true }))]
}
