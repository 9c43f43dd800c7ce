// Counts the system calls of running processes with strace, because Linux keeps no such count that an unprivileged user can read. Tracing
// slows a process severalfold, so no other figure may be taken meanwhile.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { closeSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exited, hasProgram, spawn } from '../support/program.ts'
import { stopLater } from './sides/cleanup.ts'

const READ_BYTES = 1 << 20

/** Counts the calls in a growing log of strace. A call that another thread interrupts has a second line, which is not counted. */
export class CallLog {
  readonly #fd: number
  #position = 0
  #partialLine = ''
  #calls = 0

  constructor(path: string) {
    this.#fd = openSync(path, 'r')
  }

  count(): number {
    const buffer = Buffer.allocUnsafe(READ_BYTES)
    for (const { size } = fstatSync(this.#fd); this.#position < size; ) {
      const length = readSync(this.#fd, buffer, 0, Math.min(READ_BYTES, size - this.#position), this.#position)
      const lines = (this.#partialLine + buffer.toString('latin1', 0, length)).split('\n')
      this.#position += length
      this.#partialLine = lines.pop() as string
      this.#calls += lines.filter((line) => /^\d+ +\w+\(/.test(line)).length
    }
    return this.#calls
  }

  [Symbol.dispose](): void {
    closeSync(this.#fd)
  }
}

let current: CallLog | undefined

/** The calls that the traced processes have made so far, or 0 outside `traced`. */
export const tracedCalls = (): number => current?.count() ?? 0

/** strace continues without a process that it may not trace, so any other message is a failure. */
function attached(strace: ChildProcessWithoutNullStreams, pids: readonly number[]): Promise<void> {
  return new Promise((resolve, reject) => {
    let text = ''
    strace.once('close', () => reject(new Error(`strace has exited: ${text}`)))
    strace.stderr.on('data', (chunk) => {
      text += chunk
      const lines = text.split('\n').slice(0, -1)
      const failure = lines.find((line) => !line.startsWith('strace: Process '))
      if (failure) reject(new Error(failure))
      else if (pids.every((pid) => text.includes(`Process ${pid} attached`))) resolve()
    })
  })
}

/**
 * Runs `action` while all threads of the processes are traced.
 * @param calls the calls that count, as strace names them.
 * @throws if the processes cannot be traced throughout.
 */
export async function traced<T>(pids: readonly number[], action: () => Promise<T>, calls = 'all'): Promise<T> {
  if (pids.length === 0) throw new Error('its processes are not known')
  if (!(await hasProgram('strace'))) throw new Error('strace is not installed')
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
  const path = join(folder, 'calls')
  const strace = spawn('strace', ['-f', '-e', 'raw=all', '-e', `trace=${calls}`, '-o', path, '-p', pids.join()])
  const stop = stopLater(async () => {
    strace.kill('SIGINT')
    await exited(strace)
    rmSync(folder, { recursive: true })
  })
  try {
    await attached(strace, pids)
    using log = new CallLog(path)
    current = log
    const result = await action()
    if (strace.exitCode !== null || strace.signalCode !== null) throw new Error('strace exited during the load')
    return result
  } finally {
    current = undefined
    await stop()
  }
}
