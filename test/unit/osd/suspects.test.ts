// The OSD checks the objects that fsck could not read once, and then empties their list.
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { fsckOsd } from '../../../src/osd/mod.ts'
import { openBlockStore } from '../../../src/store/mod.ts'
import { readSuspects } from '../../../src/store/suspects.ts'
import { damageMarked, marked } from '../../support/marked-data.ts'

test('the list is emptied although two pools have a damaged object of the same name', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0, rgw: 0, store: 'block' })
  const [env, folder] = [createNodeEnv(), join(cluster.dir, 'osd.0')]
  await using rados = await cluster.connect()
  for (const pool of ['one', 'two']) {
    await rados.createPool(pool, { pgNum: 1 })
    await (await rados.openPool(pool)).writeFull('same', marked('damage this', 200_000))
  }
  await damageMarked(cluster, ['damage this'])
  await cluster.stopDaemon('osd.0')
  await fsckOsd(env, folder, true)
  async function suspects(): Promise<string[]> {
    const store = await openBlockStore(env, folder)
    return (await readSuspects(store).finally(() => store.close())).map(({ name }) => name)
  }
  expect(await suspects()).toEqual(['same', 'same'])

  // A stop may interrupt the checks, which the next start then repeats with more time.
  async function afterRun(extraMs: number): Promise<string[]> {
    await cluster.start('osd.0')
    const health = async () => (await cluster.status()).health.checks['OBJECT_UNREADABLE']?.summary.message
    await expect.poll(health).toMatch(/^2 /)
    await sleep(extraMs)
    await cluster.stopDaemon('osd.0')
    return suspects()
  }
  let left = await afterRun(0)
  for (let run = 1; run < 5 && left.length > 0; run++) left = await afterRun(1000 * 2 ** run)
  expect(left).toEqual([])
})
