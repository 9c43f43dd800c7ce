// Processes as Windows shows them. It gives a pid to the next process at once, and Node cannot ask when one has started. So a process draws a word for its
// life and listens on a pipe of that name, which the system takes away with it. Nothing is said there: a visit tells the process to look for signals.
import { randomBytes } from 'node:crypto'
import { closeSync, openSync } from 'node:fs'
import { createServer } from 'node:net'
import { codeOf } from '../system.ts'

const pipeOf = (pid: number, life: string): string => `\\\\.\\pipe\\sepiola-${pid}-${life}`

const visited = new Set<() => void>()
export const onVisit = (callback: () => void): void => void visited.add(callback)

/** The pipe is there when this returns. @returns the word. */
export function openPipe(): string {
  const life = randomBytes(8).toString('hex')
  const server = createServer((socket) => {
    socket.destroy()
    for (const callback of visited) callback()
  })
  // A visitor may be gone before it is let in.
  server.on('error', () => {})
  // Exclusive: a worker of node:cluster would ask its primary to listen.
  server.listen({ path: pipeOf(process.pid, life), exclusive: true }).unref()
  return life
}

/** Whether the pipe is there. That of a process which is paused is busy, that of another user's is refused. */
export function visit(pid: number, life: string): boolean {
  if (!/^[0-9a-f]{16}$/.test(life)) return false
  try {
    closeSync(openSync(pipeOf(pid, life), 'r+'))
    return true
  } catch (error) {
    return codeOf(error) !== 'ENOENT'
  }
}
