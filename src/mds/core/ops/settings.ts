// The virtual xattrs that a directory stores as settings: the subvolume mark, and the pins. With one rank, a pin has nothing to choose from.
import { fromUtf8, utf8 } from '../../../base/mod.ts'
import type { Pair } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'

const SUBVOLUME = 'ceph.dir.subvolume'
/** The default of each setting, and the values that it accepts. */
const SETTINGS: ReadonlyMap<string, readonly [unset: string, valid: RegExp]> = new Map([
  [SUBVOLUME, ['0', /^[01]$/]],
  ['ceph.dir.pin', ['-1', /^(-1|\d{1,3})$/]],
  ['ceph.dir.pin.distributed', ['0', /^[01]$/]],
  ['ceph.dir.pin.random', ['0', /^(0(\.\d{1,17})?|1(\.0{1,17})?)$/]],
])

export const isSetting = (name: string): boolean => SETTINGS.has(name)

export function settingText({ data }: Inode, name: string): string | undefined {
  const stored = data.settings.find(({ key }) => key === name)
  return stored ? fromUtf8(stored.value) : SETTINGS.get(name)?.[0]
}

/** Returns the directory's settings with one changed. An empty value restores the default. @throws MdsError EINVAL. */
export function withSetting(dir: Inode, name: string, value: string): Pair[] {
  const [unset, valid] = SETTINGS.get(name) ?? []
  if (!dir.isDir) throw new MdsError('EINVAL', `${name} can only be set on a directory`)
  if (value !== '' && !valid?.test(value)) throw new MdsError('EINVAL', `invalid value '${value}' for ${name}`)
  const others = dir.data.settings.filter(({ key }) => key !== name)
  if (value === '' || value === unset) return others
  if (name === SUBVOLUME && subvolumeOf(dir.parent)) throw new MdsError('EINVAL', 'a subvolume cannot be inside another subvolume')
  return [...others, { key: name, value: utf8(value) }]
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
