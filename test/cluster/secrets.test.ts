// After every command, nothing that Sepiola has written is accessible to other users, whatever the umask, and contents.ts knows every name.
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { program, run, sepiola } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const parent = mkdtempSync(join(tmpdir(), 'sepiola-secrets-'))
afterAll(() => rmSync(parent, { recursive: true, force: true }))

const SECRET = 'a-secret-to-find'
const pathsIn = (folder: string): string[] => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))
/** A file may be gone by now: daemons run. */
const modeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mode ?? 0
const openToOthers = (folder: string): string[] => pathsIn(folder).flatMap((path) => (modeOf(path) & 0o077 ? [relative(folder, path)] : []))

test('commands leave only private files, and a start restricts those of an older release', async () => {
  const base = mkdtempSync(join(parent, 'processes-'))
  const dir = join(base, 'cluster')
  const step = async (line: string): Promise<void> => {
    const words = [program, ...line.split(' '), ...(line.startsWith('objectstore') ? [] : ['--dir', dir])]
    const { code, stderr } = await run('sh', ['-c', 'umask 0; exec "$@"', '-', process.execPath, ...words], { cwd: base })
    expect([code, openToOthers(base)], `${line}: ${stderr}`).toEqual([0, []])
  }
  try {
    const ports = '--port-base 0 --s3-port 0 --dashboard-port 0 --host 127.0.0.1'
    await step(`up --detach --mons 1 --osds 1 --mds 0 ${ports} --tls --s3-tls --token-file token --access-key demo --secret-key ${SECRET}`)
    writeFileSync(join(base, 'exported'), 'an earlier export', { mode: 0o644 })
    for (const line of [
      'auth export -o exported',
      'config-key dump -o values',
      'cluster add-osd',
      'cluster rotate-key osd.1',
      'cluster inject osd.1 net-delay 1',
      'cluster kill osd.1',
      'objectstore fsck --repair cluster/osd.1',
      'cluster snapshot state',
      'cluster restore state',
      'down',
    ])
      await step(line)
    for (const path of pathsIn(dir)) {
      if (path.endsWith('directory.id')) rmSync(path)
      else chmodSync(path, statSync(path).isDirectory() ? 0o755 : 0o644)
    }
    await step('up --detach --no-dashboard')
  } finally {
    await sepiola(['down', '--dir', dir])
  }
  const { removeTemporaryCluster } = await import('../../src/datadir/creation.ts')
  removeTemporaryCluster(dir)
  expect(pathsIn(base).map((path) => relative(base, path))).toEqual(['exported', 'state', 'token', 'values'])
})

test("in a program, whose umask stays its own, other users cannot reach a store's files", async () => {
  const dir = mkdtempSync(join(parent, 'inline-'))
  chmodSync(dir, 0o755)
  const umask = process.umask(0)
  try {
    await using cluster = await Cluster.start({ dir, osds: 1, store: 'block', accessKey: 'demo', secretKey: SECRET })
    await cluster.restore(await cluster.snapshot())
    expect(process.umask(0)).toBe(0)
  } finally {
    process.umask(umask)
  }
  const withSecret = pathsIn(dir).filter((path) => statSync(path).isFile() && readFileSync(path).includes(SECRET))
  expect(withSecret.length).toBeGreaterThan(1)
  expect(openToOthers(dir)).toEqual([])
})
