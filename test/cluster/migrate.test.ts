// `sepiola migrate` between two clusters with real processes.
import { expect, onTestFinished, test } from 'vitest'
import { exited, program, spawn, UpCluster } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'

test('a migration says that it waits for a cluster that has stopped', { timeout: 240_000 }, async () => {
  const start = async (): Promise<UpCluster> => {
    const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0'], runCommandInside)
    onTestFinished(() => cluster.stop())
    return cluster
  }
  const [source, target] = [await start(), await start()]
  await target.ok('osd', 'set', 'pause')
  const child = spawn(process.execPath, [program, 'migrate', source.dir, target.dir])
  onTestFinished(async () => void (child.kill('SIGKILL') && (await exited(child))))
  let errors = ''
  child.stderr.on('data', (chunk) => (errors += chunk))
  await expect.poll(() => target.ok('osd', 'pool', 'ls'), { timeout: 90_000, interval: 500 }).toContain('migrate')
  await target.ok('down')
  await expect.poll(() => errors, { timeout: 90_000 }).toContain('waiting: ')
  expect(errors).toContain(target.dir)
})
