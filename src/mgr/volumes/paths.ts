// Ceph's layout of subvolumes in a file system, and the rules for their names.
//
//   /volumes/GROUP/NAME/.meta          the subvolume's settings and state
//   /volumes/GROUP/NAME/UUID           its files, which clients mount
//   /volumes/GROUP/NAME/.snap/SNAP     its snapshots
//   /volumes/_index/clone/UUID         a link to each unfinished clone
//   /volumes/_deleting/UUID            what is waiting to be purged
import { Buffer } from 'node:buffer'
import { SepiolaError } from '../../base/mod.ts'

export const VOLUMES = '/volumes'
export const NO_GROUP = '_nogroup'
export const TRASH = `${VOLUMES}/_deleting`
export const CLONE_INDEX = `${VOLUMES}/_index/clone`
export const INTERNAL_DIRECTORIES: readonly string[] = [NO_GROUP, '_index', '_deleting', '_legacy']
/** A record is written under this name, and then renamed. */
export const TEMPORARY_FILE = '.meta.tmp'
export const NAME_BYTES_MAX = 255
/** Clients see the snapshot of a subvolume as _NAME_INODE, which must also be a valid file name. */
export const SNAPSHOT_NAME_BYTES_MAX = 240

export interface SubvolumeName {
  readonly group: string
  readonly name: string
}

export const groupPath = (group: string): string => `${VOLUMES}/${group}`
export const basePath = ({ group, name }: SubvolumeName): string => `${groupPath(group)}/${name}`
export const lastName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
/** The RADOS namespace of a subvolume that is isolated. */
export const isolatedNamespace = ({ group, name }: SubvolumeName): string => `fsvolumens__${group}_${name}`
/** The file that lists the clients with access to a subvolume. */
export const accessListPath = ({ group, name }: SubvolumeName): string => `${VOLUMES}/_${group === NO_GROUP ? '' : group}:${name}.meta`

/** Whether the name is one path component, and keeps its spelling in a `.meta` file. */
const isName = (name: string): boolean =>
  !['', '.', '..', '.snap'].includes(name) && name === name.trim() && !/[/\p{Cc}\p{Zl}\p{Zp}]/u.test(name)

/** @throws SepiolaError EINVAL, ENAMETOOLONG. */
export function checkedName(what: string, name: string, bytesMax = NAME_BYTES_MAX): string {
  const bytes = Buffer.byteLength(name)
  if (bytes > bytesMax)
    throw new SepiolaError(
      bytes > NAME_BYTES_MAX ? 'ENAMETOOLONG' : 'EINVAL',
      `the ${what} name is too long: the limit is ${bytesMax} bytes`,
    )
  if (isName(name)) return name
  const rule = "it must not be empty, '.', '..' or '.snap', contain a slash or a control character, or begin or end with a space"
  throw new SepiolaError('EINVAL', `invalid ${what} name ${JSON.stringify(name)}: ${rule}`)
}

/** @param given undefined selects the default group. */
export function groupNamed(given: string | undefined): string {
  if (given === undefined) return NO_GROUP
  if (given === NO_GROUP) throw new SepiolaError('EPERM', `Operation not permitted for group '${given}' as it is an internal group.`)
  if (INTERNAL_DIRECTORIES.includes(given))
    throw new SepiolaError('EINVAL', `'${given}' is an internal directory and not a valid group name.`)
  if (given === TEMPORARY_FILE || (/^[_$]/.test(given) && given.endsWith('.meta')))
    throw new SepiolaError('EINVAL', `the group name '${given}' is reserved for a file of the manager; choose another name`)
  return checkedName('group', given)
}

/** The inverse of `basePath`. Returns undefined for any other path. */
export function subvolumeAt(path: string): SubvolumeName | undefined {
  const [, , group = '', name = ''] = path.split('/')
  const isGroup = isName(group) && (group === NO_GROUP || !INTERNAL_DIRECTORIES.includes(group))
  return isGroup && isName(name) && path === basePath({ group, name }) ? { group, name } : undefined
}
