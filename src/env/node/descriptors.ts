// File descriptors: reserves some that clients cannot take, and writes directly to a socket's descriptor.
//
// LevelDB opens files at any time and fails permanently if it cannot, so clients must never take the last descriptors. The system always
// assigns the lowest free number, so a new socket's number shows how many descriptors the whole process uses:
//
//   0 ... any connection ... | other daemons only | stores, and connections that this process opens | the limit (ulimit -n)
import { readdirSync, readFileSync, readSync, writeSync, writevSync } from 'node:fs'
import type { Socket } from 'node:net'
import { logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import type { Chunks, Logger } from '../../base/mod.ts'
import { thisRuntime } from './runtime.ts'

const RESERVE_SHARE = 1 / 4
const RESERVE_MAX = 1024
const DAEMONS_SHARE = 1 / 16
const DAEMONS_MAX = 256
/** The limit is reread at this interval, because an operator may change it in a running process. */
const LIMIT_KEPT_MS = 1000
const WARN_EVERY_MS = 10_000

/** Returns the file descriptor of a TCP socket, or undefined if there is none, as on Windows. */
export function descriptorOf(socket: Socket): number | undefined {
  const fd = (socket as unknown as { _handle?: { fd?: unknown } })._handle?.fd
  return thisRuntime.name === 'Node' && typeof fd === 'number' && fd >= 0 ? fd : undefined
}

let known = { limit: Number.POSITIVE_INFINITY, untilMs: 0 }

function reportedLimit(): unknown {
  const report = process.report as NodeJS.ProcessReport & { excludeNetwork: boolean }
  const { excludeNetwork } = report
  // Otherwise the report looks up the name of every peer.
  report.excludeNetwork = true
  try {
    return (report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } }).userLimits?.open_files?.soft
  } catch (error) {
    return logUnless(error, processLog, 'cannot read the limit on open files')
  } finally {
    report.excludeNetwork = excludeNetwork
  }
}

function limitOf(pid: number | 'self'): number {
  const [, soft] = /^Max open files +(\d+)/m.exec(readFileSync(`/proc/${pid}/limits`, 'latin1')) ?? []
  return Number(soft) || Number.POSITIVE_INFINITY
}

/** Returns the limit of this process. It is infinite if there is none, or if the system does not report it. */
export function descriptorLimit(): number {
  const now = performance.now()
  if (now < known.untilMs) return known.limit
  try {
    known = { limit: limitOf('self'), untilMs: now + LIMIT_KEPT_MS }
  } catch (error) {
    // Without /proc, use Node's diagnostic report. It is slow to generate, so it is read once.
    if ((error as NodeJS.ErrnoException).code === 'EMFILE' && known.untilMs > 0) return known.limit
    known = { limit: Number(reportedLimit()) || Number.POSITIVE_INFINITY, untilMs: Number.POSITIVE_INFINITY }
  }
  return known.limit
}

export type Admission = 'anyone' | 'daemons' | 'none'

/** Returns the kind of peer that may keep the descriptor with this number. */
function admissionOf(fd: number, limit: number): Admission {
  const reserveFrom = limit - Math.min(RESERVE_MAX, limit * RESERVE_SHARE)
  if (fd >= reserveFrom) return 'none'
  return fd >= reserveFrom - Math.min(DAEMONS_MAX, limit * DAEMONS_SHARE) ? 'daemons' : 'anyone'
}

/** Examines another process. @throws the system's error, which is ENOENT on a system without /proc. */
export function descriptorUse(pid: number): { limit: number; used: number; admitsClients: boolean } {
  const [limit, used] = [limitOf(pid), readdirSync(`/proc/${pid}/fd`).length]
  return { limit, used, admitsClients: admissionOf(used, limit) === 'anyone' }
}

/** Returns the kind of peer that may keep a newly accepted socket. */
export function admissionFor(socket: Socket): Admission {
  const fd = descriptorOf(socket)
  return fd === undefined ? 'anyone' : admissionOf(fd, descriptorLimit())
}

let warnedMs = Number.NEGATIVE_INFINITY

/** Logs that new clients are being refused. The rate of this warning is limited. */
export function warnOfRefusals(log: Logger): void {
  if (performance.now() - warnedMs < WARN_EVERY_MS) return
  warnedMs = performance.now()
  log.warn({ limit: known.limit }, 'refusing new clients: too many open files. Raise the limit (ulimit -n)')
}

/** Every listener calls this for each accepted socket. @returns false, after closing the socket, if descriptors are running out. */
export function admitClient(socket: Socket, log?: Logger): boolean {
  if (admissionFor(socket) === 'anyone') return true
  socket.destroy()
  if (log) warnOfRefusals(log)
  return false
}

/**
 * Writes without blocking and bypasses Node's stream, which allocates a request and a callback per write. @returns the number of bytes
 * written.
 */
export function writeToDescriptor(socket: Socket, fd: number, chunks: Chunks): number {
  try {
    return chunks.length === 1 ? writeSync(fd, chunks[0] as Uint8Array) : writevSync(fd, chunks)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code !== 'EAGAIN' && code !== 'ENOBUFS') socket.destroy(cause as Error)
    return 0
  }
}

/**
 * Like `writeToDescriptor`, but writes nothing while the socket has queued data. @returns undefined if the socket cannot be written
 * directly.
 */
export function writeDirectly(socket: Socket, chunks: Chunks): number | undefined {
  const fd = 'encrypted' in socket ? undefined : descriptorOf(socket)
  if (fd === undefined) return undefined
  return socket.writable && socket.writableLength === 0 ? writeToDescriptor(socket, fd, chunks) : 0
}

/** Reads without blocking, past Node's stream, which must hold no unread data. @returns 0 if nothing has arrived, or at the end. */
export function readDirectly(socket: Socket, into: Uint8Array): number {
  const fd = descriptorOf(socket)
  try {
    return fd === undefined ? 0 : readSync(fd, into, 0, into.length, null)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EAGAIN') socket.destroy(cause as Error)
    return 0
  }
}
