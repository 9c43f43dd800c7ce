// The initial metadata of a new file system.
import { pb, ROOT_INO } from '../../../../proto/mod.ts'
import { ROOT_FRAG } from '../format/frag.ts'
import { type InodeData, S_IFDIR, S_ISVTX, STRAY_INO, seal, TABLES, ZERO_RSTAT, ZERO_TIME } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import { Inode, newDentry } from '../metadata/inode.ts'
import type { PartHost } from '../runtime/part-host.ts'

const FIRST_INO = 0x100_0000_0000

export interface NewFileSystemHost extends PartHost {
  readonly cache: Pick<Cache, 'system'>
  nextIno: number
}

/** Creates the first event of a file system: a world-readable root and the stray directory. */
export function createFileSystem(core: NewFileSystemHost): void {
  const { system } = core.cache
  const frag = system.frag(ROOT_FRAG)
  frag.makeEmpty()
  const txn = core.begin('new file system')
  for (const [name, ino, mode] of [
    ['root', ROOT_INO, 0o755],
    ['stray', STRAY_INO, 0o700],
  ] as const) {
    const inode = new Inode(newDirectory(core, ino, mode))
    inode.frag(ROOT_FRAG).makeEmpty()
    inode.pins = 1
    txn.link(newDentry(frag, name), inode)
  }
  core.nextIno = FIRST_INO
  txn.put(TABLES.inotable, 'next', seal(pb.MdsCounter, { value: core.nextIno }))
  txn.commit()
}
function newDirectory(core: NewFileSystemHost, ino: number, mode: number): InodeData {
  const now = core.now()
  const rstat = { ...ZERO_RSTAT, rsubdirs: 1, rctime: now }
  return {
    ...core.cache.system.data,
    ino,
    mode: S_IFDIR | mode | (mode === 0o700 ? S_ISVTX : 0),
    mtime: now,
    ctime: now,
    atime: ZERO_TIME,
    btime: now,
    rstat,
    accounted: rstat,
    xattrVersion: 1,
    hasCephHash: core.format >= 3,
  }
}
