// Runs a clean-up after this process has exited, even by `kill -9`: a shell waits for the end of a pipe that this process holds.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { logFailure } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { runtimeWords } from '../runtime.ts'
import { thisSystem } from '../system.ts'

function afterExit(command: readonly string[]): () => Promise<void> {
  if (thisSystem === 'windows') return async () => {}
  // Use a separate process group, so that Ctrl-C does not reach the shell.
  const shell = spawn('/bin/sh', ['-c', 'read -r word || exec "$@"', 'sepiola-sweeper', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  shell.stdin.on('error', () => {})
  const ended = once(shell, 'exit').catch(logFailure(processLog, 'cannot start the shell that removes temporary files'))
  return async () => {
    shell.stdin.end('stay\n')
    await ended
  }
}

/** Runs a script, with its arguments, on this runtime. Does nothing on Windows, or without a shell. @returns a function that cancels it. */
export const runAfterExit = (args: readonly string[]): (() => Promise<void>) => afterExit([process.execPath, ...runtimeWords([]), ...args])

/** Removes a folder and everything in it. For programs that import `sepiola/env/node`; Sepiola itself does not call it. */
export const sweepAfterEnd = (folder: string): (() => Promise<void>) => afterExit(['rm', '-rf', '--', folder])
