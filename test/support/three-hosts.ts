// Helpers for tests of a cluster on three hosts: clients on a fourth host, and waits for the machine status that the monitors report.
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, vi } from 'vitest'
import { readKey } from '../../src/datadir/identity.ts'
import { readLayout } from '../../src/datadir/layout.ts'
import type { MachineRow } from '../../src/mon/types.ts'
import { formatKey } from '../../src/msg/mod.ts'
import type { Host } from './hosts.ts'
import type { ClientAnswer, ClientSettings } from './machine-client.ts'

/**
 * Starts the clients, which exit with their host. @param dir the first machine's data directory. @returns a function that sends them a
 * command.
 */
export function startClients(host: Host, dir: string, endpoints: readonly string[]): (line: string) => Promise<ClientAnswer> {
  const { monHosts, s3 } = readLayout(dir)
  const settings: ClientSettings = {
    // The clients learn the other monitors from this one.
    monHosts: monHosts.slice(0, 1),
    key: formatKey(readKey(join(dir, 'keyring'), 'client.admin')),
    caFile: join(dir, 'tls', 'ca.pem'),
    endpoints,
    credentials: { accessKeyId: s3.accessKeyId, secretAccessKey: s3.secretAccessKey },
  }
  const child = host.spawn([process.execPath, join(import.meta.dirname, 'machine-client.ts'), JSON.stringify(settings)])
  let said = ''
  child.stderr.on('data', (chunk) => {
    said += chunk
  })
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return async (line) => {
    child.stdin.write(`${line}\n`)
    const { value, done } = await answers.next()
    if (done) throw new Error(`the clients have exited: ${said}`)
    return JSON.parse(value) as ClientAnswer
  }
}

/** Each poll starts a process. */
const SLOWLY = { timeout: 120_000, interval: 1000 }

/**
 * Resolves when there are three machines, the cluster is healthy, and it tolerates the loss of any one. @param ask runs a Sepiola command.
 */
export async function untilAnyMayFail(ask: <T>(...words: string[]) => Promise<T>): Promise<MachineRow[]> {
  await vi.waitFor(async () => {
    const { health, pgmap } = await ask<{ health: object; pgmap: { pgs_by_state: { state_name: string }[] } }>('status')
    expect([health, pgmap.pgs_by_state.map(({ state_name }) => state_name)]).toMatchObject([{ status: 'HEALTH_OK' }, ['active+clean']])
  }, SLOWLY)
  return vi.waitFor(async () => {
    const rows = await ask<MachineRow[]>('machine', 'ls')
    const well = { down: [], without_it: { quorum: true, pgs_stopped: 0, pgs_lost: 0 } }
    expect(rows).toMatchObject([well, well, well])
    return rows
  }, SLOWLY)
}
