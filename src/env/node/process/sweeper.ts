// Removes a folder after this process has ended, even by `kill -9`: a shell waits for the end of a pipe that this process holds.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { thisSystem } from '../system.ts'

/** Does nothing on Windows, or without a shell. @returns what calls it off. */
export function sweepAfterEnd(folder: string): () => Promise<void> {
  if (thisSystem === 'windows') return async () => {}
  // In a group of its own: Ctrl-C is not for it.
  const shell = spawn('/bin/sh', ['-c', 'read -r word || rm -rf -- "$1"', 'sepiola-sweeper', folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  shell.stdin.on('error', () => {})
  const ended = once(shell, 'exit').catch(() => {})
  return async () => {
    shell.stdin.end('stay\n')
    await ended
  }
}
