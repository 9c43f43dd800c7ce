// The Disk interface on the local file system.

import { constants, lstat, mkdir, open, readdir, stat, statfs } from 'node:fs'
import { hostname } from 'node:os'
import { promisify } from 'node:util'
import type { Disk } from '../../types.ts'
import { fileError, guard } from '../errors.ts'
import { syncFolder } from '../files.ts'
import { takeLock } from '../lock/lock-file.ts'
import { thisBoot } from '../processes.ts'
import { removeEmptyFolder, removeTree, renameOver, unlinkFile } from '../removal.ts'
import { CachedFile } from './cached-file.ts'
import { openDirect } from './direct-file.ts'
import { spaceOf } from './space.ts'
import { StreamingFile } from './streaming-file.ts'

const fs = {
  lstat: promisify(lstat),
  mkdir: promisify(mkdir),
  open: promisify(open),
  readdir: promisify(readdir),
  stat: promisify(stat),
  statfs: promisify(statfs),
}

const flagsOf = {
  r: constants.O_RDONLY,
  rw: constants.O_RDWR,
  create: constants.O_RDWR | constants.O_CREAT,
  exclusive: constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
} as const

export const nodeDisk: Disk = {
  async open(path, mode) {
    const cached = new CachedFile(await guard(`cannot open ${path}`, fs.open(path, flagsOf[mode], 0o600)), path)
    const direct = mode === 'rw' ? await openDirect(path) : undefined
    return direct ? new StreamingFile(cached, direct) : cached
  },
  mkdir: async (path) => void (await guard(`cannot create ${path}`, fs.mkdir(path, { recursive: true, mode: 0o700 }))),
  list: (path) => guard(`cannot list ${path}`, fs.readdir(path)),
  async stat(path) {
    try {
      const own = await fs.lstat(path)
      const found = own.isSymbolicLink() ? await fs.stat(path) : own
      const isLink = found !== own || (own.isFile() && own.nlink > 1)
      return { size: found.size, isDirectory: found.isDirectory(), ...(isLink && { isLink }) }
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw fileError(`cannot check ${path}`, cause)
    }
  },
  rename: (from, to) => guard(`cannot rename ${from}`, renameOver(from, to)),
  unlink: (path) => guard(`cannot remove ${path}`, unlinkFile(path)),
  removeTree: (path) => guard(`cannot remove ${path}`, removeTree(path)),
  removeEmptyFolder: async (path) => removeEmptyFolder(path),
  syncDirectory: (path) => guard(`cannot sync ${path}`, syncFolder(path)),
  async space(path) {
    const found = await guard(`cannot check the free space of ${path}`, fs.statfs(path))
    const { dev } = await guard(`cannot check ${path}`, fs.stat(path))
    return { ...spaceOf(path, found), fileSystem: `${thisBoot ?? hostname()}:${dev}` }
  },
  lock: takeLock,
}
