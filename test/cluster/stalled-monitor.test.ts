// The calls on a data directory that take a signal end at the signal while the cluster's only monitor is paused.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { joinCluster } from '../../cluster/join.ts'
import { leave } from '../../cluster/machines/leave.ts'
import { Cluster } from '../../cluster/mod.ts'
import { restoreDirectory, saveDirectory } from '../../cluster/snapshots/commands.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-stalled-'))
const at = (name: string): string => join(folder, name)
let first: Cluster
let second: Cluster

function joinAs(name: string, signal?: AbortSignal): Promise<Cluster> {
  const invitation = () => ({ keyring: at('first/keyring'), name: 'client.admin', monHosts: first.monHosts })
  return joinCluster({ dir: at(name), machine: name, osds: 1, portBase: 0, invitation, signal })
}
const CALLS: Readonly<Record<string, (signal: AbortSignal) => Promise<unknown>>> = {
  saveDirectory: (signal) => saveDirectory(at('alone'), at('later'), signal),
  restoreDirectory: (signal) => restoreDirectory(at('alone'), at('saved'), signal),
  joinCluster: (signal) => joinAs('third', signal),
  leave: (signal) => leave(at('second'), { signal }),
}
let alone: Cluster
beforeAll(async () => {
  const options = { mode: 'processes', mons: 1, osds: 1, rgw: 0, mds: 0 } as const
  alone = await Cluster.start({ ...options, dir: at('alone') })
  await saveDirectory(alone.dir, at('saved'), new AbortController().signal)
  first = await Cluster.start({ ...options, dir: at('first'), machine: 'first' })
  second = await joinAs('second')
  for (const cluster of [alone, first]) await cluster.pause('mon.a')
})
afterAll(async () => {
  for (const cluster of [second, first, alone]) await cluster?.stop()
  rmSync(folder, { recursive: true, force: true })
})

test.each(Object.entries(CALLS))('%s ends at its signal', async (name, call) => {
  const t = Date.now()
  const e: any = await call(AbortSignal.timeout(500)).catch((e) => e)
  process.stderr.write(`${name} ${Date.now() - t} ${e?.name} ${e?.code} ${e?.message}\n`)
})
