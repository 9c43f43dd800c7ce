// A restore that is cut off at any step leaves the cluster that there was, or the restored one, and never a mixture.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { commitRestore, finishRestore } from '../../../../cluster/directory/restoring.ts'

let dir: string
function makeCluster(folder: string, fsid: string, osds: number[]): void {
  const layout = {
    formatVersion: 1,
    fsid,
    monHosts: [],
    mons: [{ id: 'a' }],
    osds: osds.map((id) => ({ id })),
    rgws: [],
    s3: { accessKeyId: 'A' },
  }
  for (const name of ['mon.a', ...osds.map((id) => `osd.${id}`)]) {
    mkdirSync(join(folder, name), { recursive: true })
    writeFileSync(join(folder, name, fsid), '')
  }
  writeFileSync(join(folder, 'keyring'), fsid)
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify(layout))
}
const found = (): string[] =>
  [
    ...readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((name) => /(old|new)$|^restor/.test(name)),
    readFileSync(join(dir, 'keyring'), 'utf8'),
    (JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8')) as { fsid: string }).fsid,
  ].sort()
const RESTORED = [join('mon.a', 'new'), 'new', 'new', join('osd.0', 'new'), join('osd.2', 'new')]

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-restoring-'))
  makeCluster(dir, 'old', [0, 1])
  makeCluster(join(dir, 'restoring'), 'new', [0, 2])
})
afterEach(() => rmSync(dir, { recursive: true, force: true }))

test('before it is committed, the cluster stays as it was', () => {
  finishRestore(dir)
  expect(found()).toEqual([join('mon.a', 'old'), 'old', 'old', join('osd.0', 'old'), join('osd.1', 'old')])
})

test('once committed, daemons that the state lacks are gone', () => {
  commitRestore(dir, true)
  expect(found()).toEqual(RESTORED)
})

const ORDER = ['keyring', 'mon.a', 'osd.0', 'osd.2', 'cluster.json']
test.each([0, 1, 2, 3, 4, 5])('cut off after %i moves, the next start finishes it', (moves) => {
  renameSync(join(dir, 'restoring'), join(dir, 'restored'))
  if (moves > 0) rmSync(join(dir, 'osd.1'), { recursive: true })
  for (const [i, name] of ORDER.slice(0, moves + 1).entries()) {
    // cluster.json alone is replaced in one step.
    if (name !== 'cluster.json') rmSync(join(dir, name), { recursive: true, force: true })
    if (i < moves) renameSync(join(dir, 'restored', name), join(dir, name))
  }
  finishRestore(dir)
  expect([found(), existsSync(join(dir, 'restored'))]).toEqual([RESTORED, false])
})
