// `mon scrub` in a simulated world: a store that differs is found and replaced, under crashes and partitions, and equal stores never are.
import { expect, test } from 'vitest'
import { fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { MonStore, storePath } from '../../../../src/mon/store/store.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { hosts, names, type SimMonitors, started } from '../sim-monitors.ts'

const seeds = seedsFor({ short: 2, long: 20, campaign: 300 })
const INCONSISTENT = 'MON_STORE_INCONSISTENT'

async function ask({ world, monitors }: SimMonitors, args: object, name = 'a'): Promise<{ rc: number; outs: string; text: string }> {
  const { rc, outs, out } = await world.run((monitors.get(name) as NonNullable<ReturnType<typeof monitors.get>>).command(args), 120_000)
  return { rc, outs, text: fromUtf8(out) }
}
const logOf = async (cluster: SimMonitors): Promise<string> => (await ask(cluster, { prefix: 'log last', num: 1000 })).text
const healthOf = async (cluster: SimMonitors): Promise<string> => (await ask(cluster, { prefix: 'health', detail: 'detail' })).text
const valuesOf = async (cluster: SimMonitors): Promise<string[]> => {
  const values: string[] = []
  for (const name of names) values.push((await ask(cluster, { prefix: 'config-key get', key: 'k' }, name)).text)
  return values
}

/** Changes a value in a monitor's store, with valid checksums, as a bug or a bad memory cell would. */
async function falsify(cluster: SimMonitors, name: string, value: string): Promise<void> {
  const { world } = cluster
  world.kill(`mon.${name}`)
  const store = await world.run(MonStore.open(world.process(`mon.${name}`), storePath('/mon'), (error) => expect.fail(error.message)))
  await world.run(store.seed([{ prefix: 'config-key', key: '=k', value: utf8(value) }]))
  world.kill(`mon.${name}`)
  await world.run(cluster.start(name))
}
async function withValue(seed: number, options?: Record<string, number>): Promise<SimMonitors> {
  const cluster = await started(seed, options)
  await ask(cluster, { prefix: 'config-key set', key: 'k', val: 'true' })
  await cluster.world.run(5000)
  return cluster
}

test.each(seeds)('periodic scrubs under faults replace the one store that differs, and lose no change (seed %i)', async (seed) => {
  const cluster = await withValue(seed, { mon_scrub_interval_ms: 3000 })
  const { world } = cluster
  const wrong = seed % 4 === 0 ? undefined : world.random.pick(names)
  if (wrong) await falsify(cluster, wrong, 'false')
  const client = cluster.client('client', hosts)
  const acknowledged: string[] = []
  for (let step = 0; step < 30; step++) {
    const key = `step-${step}`
    client.command({ prefix: 'config-key set', key, val: key }).then(
      ({ rc }) => rc === 0 && acknowledged.push(key),
      () => {},
    )
    if (world.random.chance(0.5)) cluster.injectFault()
    await world.run(world.random.below(1500))
  }
  cluster.heal()
  await world.run(45_000)

  expect(cluster.fatal).toEqual([])
  expect(await valuesOf(cluster)).toEqual(['true', 'true', 'true'])
  expect(await healthOf(cluster)).not.toContain(INCONSISTENT)
  const log = await logOf(cluster)
  expect(log).toContain('the stores of mon.a, mon.b, mon.c are equal')
  for (const name of names) {
    if (name !== wrong) expect(log).not.toMatch(new RegExp(`mon\\.${name} differs.*copies the store again`))
    expect(JSON.parse((await ask(cluster, { prefix: 'config-key ls' }, name)).text)).toEqual(expect.arrayContaining(acknowledged))
  }
})

test.each(names)('the command names mon.%s in the log and in a health error, which clears after the copy', async (wrong) => {
  const cluster = await withValue(1)
  await falsify(cluster, wrong, 'false')
  await cluster.world.run(5000)
  expect(await valuesOf(cluster)).toContain('false')
  await ask(cluster, { prefix: 'mon scrub' })
  await cluster.world.run(30_000)
  const log = await logOf(cluster)
  expect(log).toContain(`mon.${wrong} differs from other monitors in config-key: it copies the store again by itself`)
  expect(log).toContain(`Health check cleared: ${INCONSISTENT} (was: inconsistent monitor store on mon.${wrong})`)
  expect(await valuesOf(cluster)).toEqual(['true', 'true', 'true'])
})

test('without a majority that agrees, no store is discarded and the health error stays', async () => {
  const cluster = await withValue(2)
  await falsify(cluster, 'b', 'one')
  await falsify(cluster, 'c', 'other')
  await cluster.world.run(5000)
  await ask(cluster, { prefix: 'mon scrub' })
  await cluster.world.run(30_000)
  expect(await healthOf(cluster)).toMatch(/^HEALTH_ERR.*mon\.b differs from other monitors in config-key: no majority agrees/s)
  expect(await valuesOf(cluster)).toEqual(['true', 'one', 'other'])
})

test('no scrub runs before the cluster is finalized', async () => {
  const cluster = await withValue(3, { mon_initial_format: 3, mon_scrub_interval_ms: 1000 })
  expect((await ask(cluster, { prefix: 'mon scrub' })).outs).toMatch(/needs format 4.*upgrade finalize/)
  expect(await logOf(cluster)).not.toContain('mon scrub:')
  await ask(cluster, { prefix: 'upgrade finalize' })
  await cluster.world.run(5000)
  expect(await logOf(cluster)).toContain('are equal')
})
