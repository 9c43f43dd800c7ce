// The virtual xattrs that a directory stores as settings: the subvolume mark, and the pins. With one rank, a pin has nothing to choose from.
import { fromUtf8, pinRefusal, utf8 } from '../../../base/mod.ts'
import type { Pair } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'

const SUBVOLUME = 'ceph.dir.subvolume'
const INTEGER = /^[+-]?\d{1,16}$/
const FRACTION = /^[+-]?(?:\d{1,20}(?:\.\d{0,20})?|\.\d{1,20})(?:e[+-]?\d{1,2})?$/i

/** Each parser returns NaN for a text that is no value of its kind. */
function flagIn(text: string): number {
  if (/^(?:true|false)$/i.test(text)) return Number(text.toLowerCase() === 'true')
  return INTEGER.test(text.trimStart()) ? Number(Number(text) !== 0) : Number.NaN
}
const rankIn = (text: string): number =>
  INTEGER.test(text) && Number(text) === (Number(text) | 0) ? Math.max(-1, Number(text)) : Number.NaN
const shareIn = (text: string): number => (FRACTION.test(text) ? Number(text) : Number.NaN)

interface Setting {
  readonly unset: number
  /** The limit for Sepiola's own client. It is wider than Ceph's, so that a copy can keep every value that has ever been stored. */
  readonly max: number
  parse(text: string): number
}
const SETTINGS: ReadonlyMap<string, Setting> = new Map([
  [SUBVOLUME, { unset: 0, max: 1, parse: flagIn }],
  ['ceph.dir.pin', { unset: -1, max: 999, parse: rankIn }],
  ['ceph.dir.pin.distributed', { unset: 0, max: 1, parse: flagIn }],
  ['ceph.dir.pin.random', { unset: 0, max: 1, parse: shareIn }],
])

export const isSetting = (name: string): boolean => SETTINGS.has(name)

export function settingText({ data }: Inode, name: string): string | undefined {
  const stored = data.settings.find(({ key }) => key === name)
  return stored ? fromUtf8(stored.value) : SETTINGS.get(name)?.unset.toString()
}

/** Returns the directory's settings with one changed. An empty text restores the default. @throws MdsError EINVAL, EDOM. */
export function withSetting(dir: Inode, name: string, text: string, isCeph: boolean): Pair[] {
  const { unset, max, parse } = SETTINGS.get(name) as Setting
  if (!dir.isDir) throw new MdsError('EINVAL', `${name} can only be set on a directory`)
  const value = text === '' ? unset : parse(text)
  const refusal = isCeph && !Number.isNaN(value) ? pinRefusal(name, value) : undefined
  if (refusal) throw new MdsError(refusal.code, refusal.message)
  if (!(value >= unset && value <= max)) throw new MdsError('EINVAL', `invalid value '${text}' for ${name}`)
  const others = dir.data.settings.filter(({ key }) => key !== name)
  if (value === unset) return others
  if (name === SUBVOLUME && subvolumeOf(dir.parent)) throw new MdsError('EINVAL', 'a subvolume cannot be inside another subvolume')
  // A share keeps its spelling, so that a copy reads the same as its source.
  return [...others, { key: name, value: utf8(parse === shareIn ? text : String(value)) }]
}

/** Returns the marked directory at or above `dir`. */
export function subvolumeOf(dir: Inode | undefined): Inode | undefined {
  for (let at = dir; at; at = at.parent) if (at.data.settings.some(({ key }) => key === SUBVOLUME)) return at
  return undefined
}

/** @throws MdsError EXDEV if a link or rename between these directories would cross the edge of a subvolume. */
export function checkSameSubvolume(from: Inode | undefined, to: Inode): void {
  if (from !== to && subvolumeOf(from) !== subvolumeOf(to)) throw new MdsError('EXDEV')
}
