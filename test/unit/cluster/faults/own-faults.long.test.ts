// The commands know which faults the user has injected: they neither stumble over them, nor report them as accidents.
import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { paths } from '../../../../src/datadir/layout.ts'
import { treeOf } from '../../../support/directory-fixtures.ts'
import { runCommandInside } from '../../../support/run-command.ts'

const parent = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-test-')))
const disks = ['a', 'b'].map((name) => join(parent, name))
let cluster: Cluster
beforeAll(async () => {
  for (const disk of disks) mkdirSync(disk)
  cluster = await Cluster.start({ mode: 'processes', dir: join(parent, 'data'), mons: 3, disks, mds: 0, rgw: 0 })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(parent, { recursive: true })
})
const run = (line: string) => runCommandInside([...line.split(' '), '--dir', cluster.dir])
const said = async (line: string): Promise<string> => (await run(line)).stderr
const stateOf = (daemon: string) => cluster.daemons().find(({ name }) => name === daemon)

test('clear says what it has cleared, and what is left', async () => {
  await run('cluster inject osd.0 disk-slow 1')
  await run('cluster inject osd.0 net-delay 1')
  expect(await said('cluster inject osd.0 clear disk-slow')).toBe('faults cleared from osd.0: disk-slow 1; still injected: net-delay 1\n')
  expect(await said('cluster inject osd.0 clear disk-slow')).toMatch(/^nothing changed: .*still injected: net-delay 1/)
  expect(await said('cluster inject osd.0 clear')).toBe('faults cleared from osd.0: net-delay 1\n')
  expect(await said('cluster inject osd.0 clear')).toBe('nothing changed: osd.0 has no injected faults\n')
})

test('the reports of health say that a full disk is injected, and how to clear it', async () => {
  await run('cluster inject osd.0 disk-full')
  for (const line of ['health detail', 'status']) expect(await said(line)).toMatch(/^note: .*disk-full.*cluster inject osd.0 clear/)
  await run('cluster inject osd.0 clear')
  for (const line of ['health detail', 'status']) expect(await said(line)).toBe('')
})

test('a new disk has none of the faults of the old disk, and the OSD keeps its other faults', async () => {
  await run('cluster kill osd.1')
  await cluster.inject('osd.1', { diskError: true, diskFull: true, netDelayMs: 1 })
  const cleared = expect.stringContaining('the old disk of osd.1: disk-error, disk-full')
  expect(await run('cluster replace-osd osd.1 --force')).toMatchObject({ code: 0, stderr: cleared })
  expect([stateOf('osd.1')?.state, cluster.faults('osd.1')]).toEqual(['running', { netDelayMs: 1 }])
  await cluster.inject('osd.1', {})
})

test("a monitor's store is not rewritten on a disk with a fault, and a new monitor does not inherit the fault", async () => {
  await run('cluster kill mon.c')
  await run('cluster inject mon.c disk-error')
  const before = treeOf(paths.data(cluster.dir, 'mon.c'))
  const refusal = /nothing was changed.*cluster inject mon.c clear/
  expect(await said('cluster rebuild mon.c')).toMatch(refusal)
  expect(await said('cluster recover-monitor mon.c --yes-i-really-mean-it')).toMatch(refusal)
  await expect(cluster.rebuildMonitor('mon.c')).rejects.toThrow(refusal)
  expect(treeOf(paths.data(cluster.dir, 'mon.c'))).toEqual(before)
  expect(await run('mon remove c')).toMatchObject({ code: 0 })
  expect(await run('cluster add-mon c')).toMatchObject({ code: 0 })
})

test("only a run that 'cluster kill' has ended is attributed to it", async () => {
  await run('cluster kill osd.1')
  expect((await run('cluster ls')).stdout).toContain("was killed by SIGKILL, which 'cluster kill' sent")
  await run('cluster start osd.1')
  process.kill(stateOf('osd.1')?.pid as number, 'SIGKILL')
  await expect.poll(() => stateOf('osd.1')?.ended).toContain('ran out of memory')
})

test('the start of an OSD whose disk is missing names the OSD', async () => {
  await run('cluster kill osd.1')
  renameSync(disks[1] as string, join(parent, 'away'))
  expect(await said('cluster start osd.1')).toMatch(/^sepiola: osd.1 could not start: its disk .* is not mounted\n {2}mount/)
})
