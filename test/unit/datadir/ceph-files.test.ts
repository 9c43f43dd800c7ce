// ceph.conf has a section that Sepiola rewrites and lines that belong to the user.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { hasUserSettings, writeCephFiles } from '../../../src/datadir/ceph-files.ts'
import { paths } from '../../../src/datadir/layout.ts'

test("the section that release 0.1.1 wrote is replaced, and the user's lines are kept", async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  await using cluster = await Cluster.start({ dir, mons: 1, osds: 1, rgw: 0 })
  const path = paths.cephConf(dir)
  const current = readFileSync(path, 'utf8')
  const released = [
    '# Sepiola writes this part anew at every start.',
    '[global]',
    'mon host = 127.0.0.1:1',
    '# Lines below this one are yours: they stay, and they win.',
    '',
  ].join('\n')

  writeFileSync(path, released)
  expect(hasUserSettings(dir)).toBe(false)
  writeFileSync(path, `${released}rbd cache = false\n`)
  for (const _start of [1, 2]) {
    writeCephFiles(dir, cluster.layout)
    expect(readFileSync(path, 'utf8')).toBe(`${current}rbd cache = false\n`)
  }
})
