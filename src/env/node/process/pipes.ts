// Process identity on Windows, which reuses pids immediately and where Node cannot query a start time. Each process picks a random word and
// listens on a pipe with that name, which the system removes when the process exits. No data is sent: a connection only prompts the process
// to check for signals.
import { randomBytes } from 'node:crypto'
import { closeSync, openSync } from 'node:fs'
import { createServer } from 'node:net'
import { codeOf } from '../system.ts'

const pipeOf = (pid: number, life: string): string => `\\\\.\\pipe\\sepiola-${pid}-${life}`

const visited = new Set<() => void>()
export const onVisit = (callback: () => void): void => void visited.add(callback)

/** The pipe exists when this returns. @returns the random word. */
export function openPipe(): string {
  const life = randomBytes(8).toString('hex')
  const server = createServer((socket) => {
    socket.destroy()
    for (const callback of visited) callback()
  })
  // A client may disconnect before it is accepted.
  server.on('error', () => {})
  // Exclusive: a worker of node:cluster would ask its primary to listen.
  server.listen({ path: pipeOf(process.pid, life), exclusive: true }).unref()
  return life
}

/** Whether the pipe exists. A paused process's pipe is busy and another user's is refused, and both count as existing. */
export function visit(pid: number, life: string): boolean {
  if (!/^[0-9a-f]{16}$/.test(life)) return false
  try {
    closeSync(openSync(pipeOf(pid, life), 'r+'))
    return true
  } catch (error) {
    return codeOf(error) !== 'ENOENT'
  }
}
