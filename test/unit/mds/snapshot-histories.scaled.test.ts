// Generated histories with links, renames and nested snapshots, from three of Sepiola's clients on an MDS in this process.
import { expect, onTestFinished, test } from 'vitest'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { actorOf } from '../../support/file-calls.ts'
import { MdsHarness } from '../../support/mds-harness.ts'
import { seedsFor } from '../../support/seeds.ts'
import { runHistories } from '../../support/snapshot-histories/run.ts'

/** The MDS fails in another way for each 50 seeds, and the first 200 have every way. */
const seeds = seedsFor({ short: 5, long: 15, release: 200, campaign: 2000 })
/** The MDS trims the old versions of removed snapshots on its ticks. */
const TICK_MS = 20

test(`no snapshot changes in ${seeds.length} histories`, { timeout: 600_000 + 500 * seeds.length }, async () => {
  const mds = await MdsHarness.create()
  const ticks = setInterval(() => mds.tick(), TICK_MS)
  onTestFinished(() => {
    clearInterval(ticks)
    mds.kill()
  })
  const mount = async (name: string) => actorOf(await FileSystem.mountOn(mds.port()), name)
  const actors = [await mount('client 1'), await mount('client 2'), await mount('client 3')]
  let failovers = 0
  async function failOver(): Promise<void> {
    // The next MDS then reads the directories from their objects, instead of replaying the journal.
    if (failovers++ % 3 === 2) await new Promise<void>((resolve) => mds.core.writeBack.flush(resolve))
    await mds.restart()
  }
  const reports = await runHistories({ actors, mount: () => mount('a new client'), failOver }, seeds)
  expect(reports.length, reports.join('\n')).toBe(0)
  for (const actor of actors) await actor[Symbol.asyncDispose]()
  expect([...mds.failures, ...(await mds.findings())]).toEqual([])
})
