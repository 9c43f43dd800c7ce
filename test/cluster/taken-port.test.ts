// A free port that another process takes between its selection and the daemon's start.
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readLayout } from '../../src/datadir/layout.ts'
import { Cluster } from '../support/shipped.ts'

test.each(['inline', 'processes'] as const)('a new cluster chooses other ports, %s', async (mode) => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  await using other = createServer()
  let taken = 0
  const onProgress = (step: string): void => {
    if (step !== 'starting daemons' || taken !== 0) return
    taken = readLayout(dir).osds[0]!.port
    other.listen(taken, '127.0.0.1')
  }
  await using cluster = await Cluster.start({ dir, mode, mons: 1, osds: 1, rgw: 0, onProgress })
  expect([other.listening, cluster.layout.osds[0]?.port === taken, cluster.startedHealth]).toEqual([true, false, 'HEALTH_OK'])
})
