// The Disk port on this machine's files.

import { randomUUID } from 'node:crypto'
import { constants, link, mkdir, open, readdir, readFile, rm, stat, statfs, unlink, writeFile } from 'node:fs'
import { hostname } from 'node:os'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { SepiolaError } from '../../../base/mod.ts'
import type { Disk } from '../../types.ts'
import { guard, systemError } from '../errors.ts'
import { renameOver, syncFolder, WHOLE_TREE } from '../files.ts'
import { isRunning, thisProcess } from '../process/identity.ts'
import { thisBoot } from '../processes.ts'
import { CachedFile } from './cached-file.ts'
import { openDirect } from './direct-file.ts'
import { StreamingFile } from './streaming-file.ts'

const fs = {
  link: promisify(link),
  mkdir: promisify(mkdir),
  open: promisify(open),
  readdir: promisify(readdir),
  readFile: promisify(readFile),
  rm: promisify(rm),
  stat: promisify(stat),
  statfs: promisify(statfs),
  unlink: promisify(unlink),
  writeFile: promisify(writeFile),
}

const flagsOf = {
  r: constants.O_RDONLY,
  rw: constants.O_RDWR,
  create: constants.O_RDWR | constants.O_CREAT,
  exclusive: constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
} as const

export const nodeDisk: Disk = {
  async open(path, mode) {
    const cached = new CachedFile(await guard(`opening ${path}`, fs.open(path, flagsOf[mode], 0o600)), path)
    const direct = mode === 'rw' ? await openDirect(path) : undefined
    return direct ? new StreamingFile(cached, direct) : cached
  },
  mkdir: async (path) => void (await guard(`creating ${path}`, fs.mkdir(path, { recursive: true, mode: 0o700 }))),
  list: (path) => guard(`listing ${path}`, fs.readdir(path)),
  async stat(path) {
    try {
      const found = await fs.stat(path)
      return { size: found.size, isDirectory: found.isDirectory() }
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw systemError(`looking at ${path}`, cause)
    }
  },
  rename: (from, to) => guard(`renaming ${from}`, renameOver(from, to)),
  unlink: (path) => guard(`removing ${path}`, fs.unlink(path)),
  removeTree: (path) => guard(`removing ${path}`, fs.rm(path, WHOLE_TREE)),
  syncDirectory: (path) => guard(`syncing ${path}`, syncFolder(path)),
  async space(path) {
    const found = await guard(`looking at ${path}`, fs.statfs(path))
    const { dev } = await guard(`looking at ${path}`, fs.stat(path))
    return { totalBytes: found.blocks * found.bsize, freeBytes: found.bavail * found.bsize, fileSystem: `${thisBoot ?? hostname()}:${dev}` }
  },
  lock,
}

/** Locks this process holds, by path: a second one from inside must be refused as one from outside is. */
const held = new Set<string>()

/**
 * A lock file that names its owner by pid and start time. It is created complete (written aside, then linked into place, which
 * fails if another stands there), and one whose owner is gone is taken away first.
 */
async function lock(path: string): Promise<{ release(): Promise<void> }> {
  const refused = (owner: string): SepiolaError => new SepiolaError('EBUSY', `${dirname(path)} is in use by ${owner}`, { retriable: false })
  if (held.has(path)) throw refused('this process')
  held.add(path)
  const mine = `${process.pid} ${thisProcess().startTime}\n`
  const aside = `${path}.${randomUUID()}`
  try {
    await guard(`locking ${path}`, fs.writeFile(aside, mine, { mode: 0o600, flag: 'wx' }))
    try {
      for (let tries = 0; ; tries++) {
        try {
          await fs.link(aside, path)
          break
        } catch (cause) {
          if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw systemError(`locking ${path}`, cause)
        }
        const [pid, startTime = ''] = (await fs.readFile(path, 'utf8').catch(() => '')).trim().split(' ')
        if (Number(pid) !== process.pid && isRunning({ pid: Number(pid), startTime })) throw refused(`process ${pid}`)
        if (tries > 10) throw refused('another process')
        await fs.unlink(path).catch(() => {})
      }
    } finally {
      await fs.unlink(aside).catch(() => {})
    }
  } catch (error) {
    held.delete(path)
    throw error
  }
  return {
    async release(): Promise<void> {
      if (!held.delete(path)) return
      await fs.unlink(path).catch(() => {})
    },
  }
}
