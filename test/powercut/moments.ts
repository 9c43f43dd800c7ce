// Chooses the moments of the power cuts. Programs typically get the order of writes across files wrong. Most targeted moments are therefore
// those at which a file has been started or synced while its predecessor in a series has unsynced changes. The others directly follow a
// change of a name.
import { basename, dirname, relative } from 'node:path'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import { Kind, type Note } from './journal.ts'

export interface Moment {
  readonly at: number
  /** What is special about it. */
  readonly why: string
  readonly isAimed: boolean
  /** By now, whatever a failed sync has left unwritten must have been written again or removed. */
  readonly isRewritten?: boolean
}

/** From when a newer file was there until the older one was synced, or removed. */
interface Window {
  readonly store: string
  readonly older: string
  readonly from: number
  readonly to: number
  /** When newer files were synced meanwhile. */
  readonly syncs: readonly number[]
}
interface Life {
  readonly path: string
  readonly series: string
  isUnsynced: boolean
  behindSince: number | undefined
}

/** Files with numbers in their names form a series, such as LevelDB's logs and tables. Other files have no predecessor. */
const seriesOf = (path: string): string | undefined => (/\d/.test(basename(path)) ? path.replace(/\d+(?=[^/]*$)/g, '#') : undefined)

function findWindows(root: string, notes: readonly Note[]): Window[] {
  const windows: Window[] = []
  const lives = new Map<number, Life>()
  const syncs = new Map<string, number[]>()
  const close = (life: Life, at: number): void => {
    const { path, series, behindSince: from } = life
    if (from === undefined) return
    life.behindSince = undefined
    const during = (syncs.get(series) ?? []).filter((sync) => sync >= from && sync < at)
    windows.push({ store: relative(root, dirname(path)), older: basename(path), from, to: at, syncs: during })
  }
  for (const note of notes) {
    const life = lives.get(note.inode)
    if (note.kind === Kind.create) {
      lives.delete(note.inode)
      const series = seriesOf(note.path)
      if (!series) continue
      for (const older of lives.values()) if (older.isUnsynced && older.series === series) older.behindSince ??= note.at
      lives.set(note.inode, { path: note.path, series, isUnsynced: false, behindSince: undefined })
    } else if (note.kind === Kind.write && life) life.isUnsynced = true
    else if (note.kind === Kind.sync && life) {
      life.isUnsynced = false
      if (life.behindSince === undefined) syncs.set(life.series, [...(syncs.get(life.series) ?? []), note.at])
      close(life, note.at)
    } else if (note.kind === Kind.unlink) {
      for (const [inode, gone] of lives) {
        if (gone.path !== note.path) continue
        close(gone, note.at)
        lives.delete(inode)
      }
    }
  }
  for (const life of lives.values()) close(life, Number.POSITIVE_INFINITY)
  return windows
}

/** The time in which something was promised. */
export interface Span {
  readonly first: number
  readonly last: number
}

/** The recording is too short for aimed cuts. */
export class NothingToAimAt extends Error {}

/** Each store gets as many, however often it begins new files. */
export function aimedMoments(root: string, notes: readonly Note[], { first, last }: Span, count: number, random: SimRandom): Moment[] {
  const windows = findWindows(root, notes).filter(({ from, to }) => to > first && from < last)
  const byStore = [...Map.groupBy(windows, ({ store }) => store).values()]
  const names = notes.filter(({ at, kind }) => at > first && at < last && kind >= Kind.rename)
  const inWindow = (of: readonly Window[]): Moment => {
    const { store, older, from, to, syncs } = random.pick(of)
    const within = syncs.filter((sync) => sync > first && sync < last)
    const begin = Math.max(from, first)
    const isSynced = within.length > 0 && random.below(2) === 0
    const at = isSynced ? random.pick(within) + 1 : begin + random.float() * (Math.min(to, last) - begin)
    return { at, why: `${store}: a newer file ${isSynced ? 'has just been synced' : 'is there'}, ${older} is not synced`, isAimed: true }
  }
  const afterName = (): Moment => {
    const { at, path } = random.pick(names)
    return { at: at + 1, why: `the name of ${relative(root, path)} has just changed`, isAimed: true }
  }
  if (byStore.length === 0 || names.length === 0)
    throw new NothingToAimAt('no store began a new file while the cluster was recorded: record for longer (--seconds)')
  return Array.from({ length: count }, (_, i) => (i % 4 === 3 ? afterName() : inWindow(byStore[i % byStore.length] as Window[])))
}

export const randomMoments = ({ first, last }: Span, count: number, random: SimRandom): Moment[] =>
  Array.from({ length: count }, () => ({ at: first + random.float() * (last - first), why: 'a random moment', isAimed: false }))

const LARGE_WRITE_BYTES = 256 << 10

/**
 * Moments at which large data is at risk, in turn: right after a large change was acknowledged; just before the end of the sync that covers large
 * data, direct writes if there are any; and the same for data that is written over the blocks of earlier objects.
 */
export function largeMoments(
  notes: readonly Note[],
  acknowledgedAt: readonly number[],
  span: Span,
  count: number,
  random: SimRandom,
): Moment[] {
  const sizes = new Map<number, number>()
  const unsynced = new Map<number, { at: number; isDirect: boolean; isReused: boolean }[]>()
  const syncs: { at: number; isDirect: boolean; isReused: boolean }[] = []
  for (const { at, kind, inode, offset, length, began, isDirect } of notes) {
    if (kind === Kind.write && length >= LARGE_WRITE_BYTES) {
      const size = sizes.get(inode) ?? 0
      unsynced.set(inode, [...(unsynced.get(inode) ?? []), { at, isDirect, isReused: offset + length < size - LARGE_WRITE_BYTES }])
      sizes.set(inode, Math.max(size, offset + length))
    } else if (kind === Kind.sync) {
      const { covered = [], later = [] } = Object.groupBy(unsynced.get(inode) ?? [], (write) => (write.at <= began ? 'covered' : 'later'))
      unsynced.set(inode, later)
      if (covered.length > 0 && at > span.first && at < span.last)
        syncs.push({ at, isDirect: covered.some((write) => write.isDirect), isReused: covered.some((write) => write.isReused) })
    }
  }
  if (acknowledgedAt.length === 0 || syncs.length === 0)
    throw new NothingToAimAt('no large object was written while the cluster was recorded: record for longer (--seconds)')
  const beforeSync = (preferred: typeof syncs): Moment => {
    const { at, isDirect, isReused } = random.pick(preferred.length > 0 ? preferred : syncs)
    return {
      at: at - 1000,
      why: `large ${isDirect ? 'direct' : 'cached'} writes${isReused ? ' to reused blocks' : ''} are being synced`,
      isAimed: true,
    }
  }
  const choices: (() => Moment)[] = [
    () => ({ at: random.pick(acknowledgedAt) + 1000, why: 'a large change has just been acknowledged', isAimed: true }),
    () => beforeSync(syncs.filter(({ isDirect }) => isDirect)),
    () => beforeSync(syncs.filter(({ isReused }) => isReused)),
  ]
  return Array.from({ length: count }, (_, i) => (choices[i % choices.length] as () => Moment)())
}
