// Processes that exit in various ways, as another process sees them.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Connection } from '../../../src/env/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { until } from '../msg/memory-network.ts'

const env = createNodeEnv()
const processes = env.processes as NonNullable<typeof env.processes>
const source = (file: string): string => JSON.stringify(join(import.meta.dirname, '../../../src/env/node', file))

/** Connects, says its name, and says more in its callbacks as it ends. */
const program = (port: number, end: string): string => `
  const { nodeNetwork } = await import(${source('network.ts')})
  const { nodeProcesses: processes } = await import(${source('processes.ts')})
  const connection = await nodeNetwork.connect({ host: '127.0.0.1', port: ${port} })
  const say = (text) => connection.write([new TextEncoder().encode(text)])
  for (const word of ['last', 'unheard', 'before']) {
    const forget = processes.onExit(() => { say(' ' + word); if (word === 'before') throw new Error('of its own') })
    if (word === 'unheard') forget()
  }
  say(processes.self)
  connection.onData = () => { ${end} }
`

test.skipIf(processes.self === '')('a process is gone once it has ended, and speaks until then unless it was killed', async () => {
  const heard: { text: string; connection: Connection; closed: boolean }[] = []
  const listener = await env.network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    const one = { text: '', connection, closed: false }
    heard.push(one)
    connection.onData = (chunk) => {
      one.text += Buffer.from(chunk).toString()
    }
    connection.onClose = () => {
      one.closed = true
    }
  })
  const start = (end: string): ChildProcess =>
    spawn(process.execPath, ['--input-type=module', '--no-warnings', '-e', program(listener.endpoint.port, end)], { stdio: 'ignore' })
  try {
    for (const [end, words] of [
      ['process.exit(0)', ' before last'],
      ['throw new Error("not caught")', ' before last'],
      ['process.kill(process.pid, "SIGKILL")', ''],
    ] as const) {
      const child = start(end)
      const exit = once(child, 'exit')
      await until(() => heard.at(-1)?.closed === false && heard.at(-1)?.text !== '')
      const one = heard.at(-1) as (typeof heard)[number]
      const name = one.text
      expect(name).toContain(`:${child.pid}:`)
      expect(processes.isGone(name)).toBe(false)
      // Another process of that pid, on this machine or another one.
      expect(processes.isGone(`${name}0`)).toBe(true)
      expect(processes.isGone(`x${name}0`)).toBe(false)
      one.connection.write([new Uint8Array(1)])
      await exit
      await until(() => one.closed)
      expect(one.text).toBe(name + words)
      expect(processes.isGone(name)).toBe(true)
      expect(processes.isGone(`x${name}`)).toBe(false)
    }
  } finally {
    await listener.close()
  }
  expect(processes.isGone(processes.self)).toBe(false)
  expect(processes.isGone('')).toBe(false)
})
