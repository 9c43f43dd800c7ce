// `npm run bench -- start`: measures the time from starting `sepiola server` in a new folder until /minio/health/ready returns 200.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '../../cluster/config/ports.ts'
import { root } from '../support/program.ts'

const ROUNDS = 7
const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))

const isReady = (port: number): Promise<boolean> =>
  fetch(`http://127.0.0.1:${port}/minio/health/ready`).then(
    ({ ok }) => ok,
    () => false,
  )

/** @param cache the name of the folder for compiled code. @returns milliseconds. */
async function measure(cache: string): Promise<number> {
  const [port = 0] = await freePorts('127.0.0.1', 1)
  // This loads fetch before the measurement.
  await isReady(port)
  const args = [join(root, 'dist/sepiola.js'), 'server', mkdtempSync(join(folder, 'data-')), '--address', `127.0.0.1:${port}`]
  const startedMs = performance.now()
  const server = spawn(process.execPath, args, { env: { ...process.env, NODE_COMPILE_CACHE: join(folder, cache) }, stdio: 'ignore' })
  while (!(await isReady(port))) {
    if (server.exitCode !== null) throw new Error(`the server exited with ${server.exitCode}`)
    await sleep(15)
  }
  const tookMs = performance.now() - startedMs
  server.kill()
  await once(server, 'exit')
  return Math.round(tookMs)
}

try {
  const times = { 'without cached code': [] as number[], 'with cached code': [] as number[] }
  for (let round = 0; round < ROUNDS; round++) for (const list of Object.values(times)) list.push(await measure(`cache-${round}`))
  for (const [name, list] of Object.entries(times)) {
    const sorted = list.toSorted((a, b) => a - b)
    process.stdout.write(`${name}: ${sorted[ROUNDS >> 1]} ms (${sorted[0]}-${sorted.at(-1)})\n`)
  }
} finally {
  rmSync(folder, { recursive: true })
}
