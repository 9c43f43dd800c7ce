// Lock files: one holder at a time, released when the holder exits (proto/FORMATS.md, "Lock files").
//
// The kernel's lock (kernel.ts) decides. The file also names its holder, for messages, for older releases, and so that a process in the holder's own
// pid namespace can check it cheaply. Where the kernel offers no lock, that name is the lock.

import { isUtf8 } from 'node:buffer'
import { randomUUID } from 'node:crypto'
import {
  type BigIntStats,
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  openSync,
  readFileSync,
  statSync,
  writeSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { causedBy } from '../../../base/causes.ts'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../../../base/mod.ts'
import { fileError } from '../errors.ts'
import { isRunning, type ProcessName, thisProcess } from '../process/identity.ts'
import { pidNamespace } from '../processes.ts'
import { removeFile } from '../removal.ts'
import { readRunFile } from '../run-file.ts'
import { codeOf, thisSystem } from '../system.ts'
import { isLocked, openLocked } from './kernel.ts'

export interface LockHolder extends ProcessName {
  /** The holder is in another pid namespace or on another machine. Its pid means nothing here, and must never be signalled. */
  readonly isElsewhere: boolean
}
export interface HeldLock {
  release(): Promise<void>
}

/** A check of the lock holds it for a moment, and so does a process that is exiting. */
const ATTEMPTS = 80
const RETRY_MS = 25

/** Distinguishes a file from its copies. On Windows, some versions of Node report different devices for a path and for its open file. */
const identityOf = ({ dev, ino }: BigIntStats): string => `${thisSystem === 'windows' ? 0 : dev}:${ino}`
const identityOfOpen = (fd: number): string => identityOf(fstatSync(fd, { bigint: true }))
function isAt(path: string, identity: string | undefined): boolean {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false })
  return found !== undefined && identityOf(found) === identity
}
const recordFor = (fd: number): string =>
  `${process.pid} ${thisProcess().startTime} ${pidNamespace} ${identityOfOpen(fd)} ${randomUUID()}\n`

/**
 * The last record seen released, by path. A holder that has exited stays in the file, and querying the kernel again would cost a process.
 */
const lastReleased = new Map<string, string>()

/** @param askKernel false when the caller has the kernel's lock itself. */
function holderOf(path: string, askKernel: boolean): LockHolder | undefined {
  try {
    const record = readRunFile(path)
    if (record === undefined) return undefined
    const [pid, startTime = '', namespace, identity] = record.trim().split(' ')
    const name = { pid: Number(pid), startTime }
    const isOfOlderRelease = namespace === undefined && name.pid > 0
    const runsHere = (isOfOlderRelease || namespace === pidNamespace) && isRunning(name)
    if (isOfOlderRelease || (namespace === pidNamespace && isAt(path, identity)))
      return runsHere ? { ...name, isElsewhere: false } : undefined
    if (!askKernel || lastReleased.get(path) === record) return undefined
    if (isLocked(path)) return { ...name, isElsewhere: !runsHere }
    if (record !== '') lastReleased.set(path, record)
    return undefined
  } catch (error) {
    if (isMissingPath(error)) return undefined // Its holder has just removed it.
    throw fileError(`cannot check the lock ${path}`, error)
  }
}
/** Returns the process that holds a lock, or undefined if the lock is free. @throws SepiolaError if that cannot be determined. */
export const lockHolder = (path: string): LockHolder | undefined => holderOf(path, true)

const RECORD_BYTES_MAX = 256
/** Whether a path is absent, or holds what a lock leaves behind. After a power failure that can be nothing, or zeros. */
export function mayBeLockFile(path: string): boolean {
  try {
    const found = lstatSync(path)
    return found.isFile() && found.size < RECORD_BYTES_MAX && /^$|\0|^\d+ | \d+:\d+ /.test(readFileSync(path, 'latin1'))
  } catch (error) {
    logUnless(error, processLog, `cannot read ${path}`, isMissingPath)
    return true
  }
}

const SECTOR_BYTES = 4096
/**
 * Damage to a lock file must not keep a cluster from starting, or a store from being repaired. In an OSD's folder and in run/ the file is
 * the lock whatever it holds. Beside cluster.json, where users keep files too, it is the lock if it is small and is not text.
 */
function isDamagedLock(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found?.isFile()) return found === undefined
  const has = (name: string): boolean => existsSync(join(dirname(path), name))
  if (has('osd.json') || (basename(dirname(path)) === 'run' && has('../cluster.json'))) return true
  return has('cluster.json') && found.size <= SECTOR_BYTES && !isUserText(path)
}
function isUserText(path: string): boolean {
  try {
    const bytes = readFileSync(path)
    // A number alone is a truncated record.
    return isUtf8(bytes) && !bytes.includes(0) && bytes.some((byte) => byte < 0x30 || byte > 0x39)
  } catch (error) {
    logUnless(error, processLog, `cannot read ${path}`, isMissingPath)
    return false
  }
}

/** @returns a function that releases the lock, or undefined if the lock was not free. */
function tryLock(path: string): (() => void) | undefined {
  const fd = openLocked(path, 'exclusive')
  if (fd === 'unsupported') return tryLink(path)
  if (fd === 'busy') return undefined
  const identity = identityOfOpen(fd)
  let isFree = false
  try {
    // The previous holder may have removed the file meanwhile, or may hold it by name only.
    isFree = isAt(path, identity) && !holderOf(path, false)
  } finally {
    if (!isFree) closeSync(fd)
  }
  if (!isFree) return undefined
  try {
    ftruncateSync(fd, writeSync(fd, recordFor(fd), 0))
  } catch (error) {
    // The disk is full. The kernel's lock holds without the name.
    logUnless(error, processLog, `cannot write ${path}`, 'ENOSPC', 'EDQUOT')
  }
  return () => {
    try {
      if (isAt(path, identity)) removeFile(path)
    } finally {
      closeSync(fd)
    }
  }
}

/** Creates the lock file atomically: it is written under another name and then linked into place, which fails if the name exists. */
function tryLink(path: string): (() => void) | undefined {
  const aside = `${path}.${randomUUID()}`
  const fd = openSync(aside, 'wx', 0o600)
  try {
    writeSync(fd, recordFor(fd))
    if (lockHolder(path)) return undefined
    if (statSync(path, { throwIfNoEntry: false }) && !lockHolder(path)) removeFile(path)
    linkSync(aside, path)
    return () => removeFile(path)
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error
    return undefined
  } finally {
    closeSync(fd)
    removeFile(aside)
  }
}

export function describeHolder(holder: LockHolder | undefined): string {
  if (!holder || !(holder.pid > 0)) return 'another process'
  if (holder.isElsewhere) return 'a process in another container or on another machine'
  return holder.pid === process.pid ? 'this process' : `process ${holder.pid}`
}

/** @throws SepiolaError EBUSY, EEXIST (another file has that name), and the errors of the file system. */
export async function takeLock(path: string): Promise<HeldLock> {
  if (!mayBeLockFile(path) && !isDamagedLock(path))
    throw new SepiolaError('EEXIST', `${path} is not a Sepiola lock file, but Sepiola needs that name. Move it away, then try again.`)
  for (let attempt = 1; ; attempt++) {
    let release: (() => void) | undefined
    try {
      release = tryLock(path)
    } catch (cause) {
      throw fileError(`cannot lock ${path}`, cause)
    }
    if (release) return heldLock(release)
    const holder = lockHolder(path)
    if (attempt === ATTEMPTS || (holder && holder.pid > 0)) {
      const who = describeHolder(holder)
      throw causedBy(new SepiolaError('EBUSY', `${dirname(path)} is in use by ${who}`), { kind: 'locked', holder: who })
    }
    await sleep(RETRY_MS)
  }
}

function heldLock(release: () => void): HeldLock {
  let isHeld = true
  return {
    async release(): Promise<void> {
      if (!isHeld) return
      isHeld = false
      try {
        release()
      } catch (error) {
        // A lock file that stays behind is taken over by the next holder.
        logUnless(error, processLog, 'cannot remove a lock file', isMissingPath)
      }
    },
  }
}
