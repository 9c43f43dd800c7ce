// What the command line says about a change of a link, and about a fault that can have no effect.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { runCommandInside } from '../../../support/run-command.ts'

test('heal-link reports only the directions that it has restored', async () => {
  await using cluster = await Cluster.start({ mode: 'processes', mons: 1, osds: 1, mds: 1, rgw: 0 })
  const said = async (line: string) => (await runCommandInside(['cluster', ...line.split(' '), '--dir', cluster.dir])).stderr
  await said('cut-link mds.a osd.0 --one-way')
  expect(await said('heal-link osd.0 mds.a --one-way')).toMatch(/^nothing changed: .*'sepiola cluster heal-link mds.a osd.0 --one-way'/)
  expect(await said('heal-link osd.0 mds.a')).toBe('restored the link mds.a -> osd.0\n')
  expect(await said('heal-link osd.0 mds.a')).toBe('nothing changed: the link osd.0 <-> mds.a was not cut\n')
  expect(await said('heal --name client.other --keyring missing --tls-ca missing')).toContain(
    'warning: --name, --keyring, --tls-ca had no effect',
  )
  expect(await said('inject mds.a disk-full')).toContain('no disk of its own')
})

test('a command that connects is refused for a user without rights and leaves nothing, or warns that it needs none', async () => {
  await using cluster = await Cluster.start({ mode: 'processes', mons: 3, osds: 1, mds: 0, rgw: 0 })
  const run = (line: string, ...flags: string[]) => runCommandInside([...line.split(' '), ...flags, '--dir', cluster.dir])
  const home = mkdtempSync(join(tmpdir(), 'sepiola-reader-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const keyring = join(home, 'reader.key')
  writeFileSync(keyring, (await run('auth get-or-create client.reader mon', 'allow r')).stdout)
  const asReader = (line: string) => run(`cluster ${line}`, '--name', 'client.reader', '--keyring', keyring)
  const before = readdirSync(cluster.dir)
  for (const line of ['add-osd', 'add-mds', 'add-rgw', 'rotate-key osd.0', 'rotate-key osd.9', 'rebuild mon.z']) {
    const { code, stderr } = await asReader(line)
    expect(code, line).not.toBe(0)
    expect(stderr, line).not.toContain('warning')
    expect(readdirSync(cluster.dir), line).toEqual(before)
  }
  const warned = { code: 0, stderr: expect.stringContaining('the rights of client.reader do not limit') }
  expect(await asReader('add-mon')).toMatchObject(warned)
  await run('cluster kill mon.d')
  expect(await asReader('rebuild mon.d')).toMatchObject(warned)
})
