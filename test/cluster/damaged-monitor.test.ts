// A bit flip in a monitor's store: the monitor reports it at startup, and rejoins the others once the loss is accepted.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { UpCluster } from '../support/program.ts'

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '3', '--osds', '1', '--mds', '0', '--rgw', '0', '--store', 'memory'])
})
afterAll(() => cluster?.stop())

test('a monitor whose log is damaged and has no copy is refused, repaired and one of the quorum again', async () => {
  for (let i = 0; i < 8; i++) await cluster.ok('config-key', 'set', `k${i}`, `value ${i}`)
  await cluster.ok('cluster', 'kill', 'mon.c')
  const folder = join(cluster.dir, 'mon.c')
  const logs = readdirSync(join(folder, 'store.db')).filter((name) => name.endsWith('.log'))
  const log = join(folder, 'store.db', logs.find((name) => statSync(join(folder, 'store.db', name)).size > 0) as string)
  const bytes = readFileSync(log)
  const at = Math.floor(bytes.length / 3)
  bytes[at] = (bytes[at] as number) ^ 4
  writeFileSync(log, bytes)
  // Otherwise the monitor would repair the log from its copy.
  rmSync(join(folder, 'store.db', 'recovery'), { recursive: true })
  await cluster.ok('config-key', 'set', 'meanwhile', 'set')

  const refused = await cluster.run('cluster', 'start', 'mon.c')
  expect(refused.code).not.toBe(0)
  expect(refused.stderr).toMatch(/committed changes are missing.*fsck .*mon\.c --repair/s)
  const found = await cluster.run('objectstore', 'fsck', folder)
  expect([found.code, found.stdout]).toEqual([1, expect.stringContaining('committed changes are missing')])
  expect(await cluster.ok('objectstore', 'fsck', folder, '--repair')).toContain('(repaired)')

  await cluster.ok('cluster', 'start', 'mon.c')
  for (const deadline = Date.now() + 60_000; ; ) {
    const { quorum_names } = await cluster.json<{ quorum_names: string[] }>('quorum_status')
    if (quorum_names.length === 3) break
    if (Date.now() > deadline) throw new Error(`quorum of ${quorum_names.join()}`)
  }
  // With mon.a down, the value depends on the repaired monitor.
  await cluster.ok('cluster', 'kill', 'mon.a')
  expect(await cluster.ok('config-key', 'get', 'meanwhile')).toContain('set')
  expect(await cluster.ok('config-key', 'get', 'k7')).toContain('value 7')
})
