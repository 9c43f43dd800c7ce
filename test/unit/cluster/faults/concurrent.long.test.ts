// Commands that change faults at the same time keep each other's changes.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { sepiola, sepiolaOk } from '../../../support/program.ts'

const UP = 'up --mons 1 --osds 2 --mds 0 --rgw 0 --no-dashboard --port-base 0 --detach'

test('concurrent commands inject and clear all of their faults', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  const run = (line: string): Promise<string> => sepiolaOk([...line.split(' '), '--dir', dir])
  onTestFinished(async () => {
    await sepiola(['down', '--dir', dir])
    rmSync(dir, { recursive: true, force: true })
  })
  await run(UP)
  const daemons = ['mon.a', 'osd.0', 'osd.1']
  const faults = ['disk-slow 1', 'net-delay 1']
  const listed = async (): Promise<unknown> => JSON.parse(await run('cluster inject ls --format json'))

  await Promise.all(daemons.flatMap((id) => faults.map((fault) => run(`cluster inject ${id} ${fault}`))))
  expect(await listed()).toEqual(expect.arrayContaining(daemons.map((id) => expect.objectContaining({ id, faults }))))
  await Promise.all(daemons.map((id) => run(`cluster inject ${id} clear`)))
  expect(await listed()).toEqual([])
})
