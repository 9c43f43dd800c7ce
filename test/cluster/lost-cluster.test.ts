// Commands whose cluster is stopped and removed under them.
import { rmSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { exited, program, spawn, UpCluster } from '../support/program.ts'

test('a command says that it waits for a stopped cluster, and ends by SIGTERM or when the cluster is removed', async () => {
  const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--store', 'memory'])
  onTestFinished(() => cluster.stop())
  await cluster.ok('osd', 'pool', 'create', 'data', '1')
  const bench = (): { child: ReturnType<typeof spawn>; said: string } => {
    const child = spawn(process.execPath, [
      program,
      '--dir',
      cluster.dir,
      'rados',
      '-p',
      'data',
      'bench',
      '600',
      'write',
      '-t',
      '1',
      '-b',
      '1',
    ])
    cluster.endWith(child)
    const one = { child, said: '' }
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (one.said += text))
    return one
  }
  await cluster.ok('cluster', 'kill', 'osd.0')
  const [ended, left] = [bench(), bench()]
  const bothSay = (text: string) =>
    expect.poll(() => [ended, left].every(({ said }) => said.includes(text)), { timeout: 60_000 }).toBe(true)
  await bothSay('Maintaining')
  await cluster.ok('down')
  await bothSay(`waiting: the cluster in ${cluster.dir} is not running`)
  ended.child.kill('SIGTERM')
  expect(await exited(ended.child)).toBe(1)
  await expect.poll(() => ended.said).toContain('sepiola: interrupted while waiting for the cluster')
  rmSync(cluster.dir, { recursive: true })
  expect(await exited(left.child)).not.toBe(0)
  await expect.poll(() => left.said).toContain('has been removed')
})
