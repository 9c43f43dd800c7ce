// The calls on a data directory end at their signal, while the only monitor is paused or another program holds the directory's lock.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { processRunner } from '../../cluster/daemons/process-runner.ts'
import { joinCluster } from '../../cluster/join.ts'
import { leave } from '../../cluster/machines/leave.ts'
import { Cluster } from '../../cluster/mod.ts'
import { withDirectoryLock } from '../../cluster/provision/osds.ts'
import { restoreDirectory, saveDirectory } from '../../cluster/snapshots/commands.ts'
import { readLayout } from '../../src/datadir/layout.ts'

let folder: string
let first: Cluster
let second: Cluster
const at = (name: string): string => join(folder, name)

function joinAs(name: string, signal?: AbortSignal): Promise<Cluster> {
  const invitation = () => ({ keyring: at('first/keyring'), name: 'client.admin', monHosts: first.monHosts })
  return joinCluster({ dir: at(name), machine: name, osds: 1, portBase: 0, invitation, signal })
}
const CALLS: Readonly<Record<string, (signal: AbortSignal) => Promise<unknown>>> = {
  saveDirectory: (signal) => withDirectoryLock(at('alone'), () => saveDirectory(at('alone'), at('later'), signal)),
  restoreDirectory: (signal) => withDirectoryLock(at('alone'), () => restoreDirectory(at('alone'), at('saved'), signal)),
  joinCluster: (signal) => joinAs('third', signal),
  leave: (signal) => leave(second.dir, { signal }),
  'Runner#start': (signal) => processRunner(second.dir, () => readLayout(second.dir)).start('osd.1', signal),
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-stalled-'))
  const options = { mode: 'processes', mons: 1, osds: 1, rgw: 0, mds: 0 } as const
  await (await Cluster.start({ ...options, dir: at('alone') })).stop()
  await saveDirectory(at('alone'), at('saved'), new AbortController().signal)
  first = await Cluster.start({ ...options, dir: at('first'), machine: 'first' })
  second = await joinAs('second')
  await second.kill('osd.1')
  await first.pause('mon.a')
})
afterAll(async () => {
  await first?.resume('mon.a')
  for (const cluster of [second, first]) await cluster?.stop()
  rmSync(folder, { recursive: true, force: true })
})

test.each(Object.entries(CALLS))('%s ends at its signal, and not at a limit of its own', async (_, call) => {
  await expect(call(AbortSignal.timeout(300))).rejects.toThrow(/aborted|the cluster has been stopped|osd.1: was killed by SIGTERM/)
})
