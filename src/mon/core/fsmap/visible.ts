// The part of an FSMap that a client may see, if its monitor capabilities name file systems.
import { FSMap } from '../../../maps/mod.ts'

/** Returns the map without the hidden file systems and the daemons that serve them. Standby daemons remain. */
export function visiblePart(map: FSMap, maySee: ((fsName: string) => boolean) | undefined): FSMap {
  const filesystems = maySee ? map.filesystems.filter(({ name }) => maySee(name)) : map.filesystems
  if (filesystems.length === map.filesystems.length) return map
  const daemons = map.daemons.filter(({ fscid }) => fscid === 0 || filesystems.some((fs) => fs.fscid === fscid))
  return new FSMap({ ...map, filesystems, daemons })
}
