// Ceph's layout joins a group and a name with a character that both may contain: a colon for the list of clients, and an underscore for an
// isolated namespace. Two subvolumes must not share either, as 'b:c' in the group 'a' and 'c' in the group 'a:b' would.
import { Buffer } from 'node:buffer'
import { SepiolaError } from '../../base/mod.ts'
import { basePath, isolatedNamespace, NAME_BYTES_MAX, NO_GROUP, type SubvolumeName, subvolumeAt } from './paths.ts'
import { namespaceOf } from './settings.ts'
import { Subvolume } from './subvolume.ts'
import type { Volume } from './volume.ts'

/** Returns the other ways to divide the joined text. @param noGroup how the joined text spells the default group. */
function otherDivisions({ group, name }: SubvolumeName, separator: string, noGroup: string): SubvolumeName[] {
  const parts = `${group === NO_GROUP ? noGroup : group}${separator}${name}`.split(separator)
  return parts.flatMap((_, n) => {
    const [first, rest] = [parts.slice(0, n + 1).join(separator), parts.slice(n + 1).join(separator)]
    const isOther = rest !== name && (first === noGroup || first !== NO_GROUP)
    const fits = [first, rest].every((text) => Buffer.byteLength(text) <= NAME_BYTES_MAX)
    return (isOther && fits && subvolumeAt(basePath({ group: first === noGroup ? NO_GROUP : first, name: rest }))) || []
  })
}

/** Returns another subvolume whose list of clients has the same path. It may have only its snapshots left. */
export async function otherOwnerOfAccessList(volume: Volume, name: SubvolumeName): Promise<SubvolumeName | undefined> {
  for (const other of otherDivisions(name, ':', '')) if (await volume.directory(basePath(other))) return other
  return undefined
}

const conflict = (name: SubvolumeName, other: SubvolumeName, what: string): SepiolaError =>
  new SepiolaError('EINVAL', `subvolume '${name.name}' could share ${what} with ${basePath(other)}; choose another name`)

/** @throws SepiolaError EINVAL. */
export async function assertOwnAccessList(volume: Volume, name: SubvolumeName): Promise<void> {
  const other = await otherOwnerOfAccessList(volume, name)
  if (other) throw conflict(name, other, 'its list of clients')
}

/**
 * Returns the namespace that isolates a subvolume.
 * @throws SepiolaError EINVAL if the subvolume does not have it yet, and another subvolume or its snapshots may use it.
 */
export async function ownNamespace(volume: Volume, name: SubvolumeName, existing: Subvolume | undefined): Promise<string> {
  const namespace = isolatedNamespace(name)
  const usesIt = async (found: Subvolume | undefined): Promise<boolean> =>
    found?.isRetained === false && (await namespaceOf(volume, found.path)) === namespace
  if (await usesIt(existing)) return namespace
  for (const division of otherDivisions(name, '_', NO_GROUP)) {
    const other = await Subvolume.find(volume, division)
    if (other?.isRetained || (await usesIt(other))) throw conflict(name, division, `the namespace '${namespace}'`)
  }
  return namespace
}
