// Raising the number of replicas of all pools, by command and as machines join.
import { expect, test } from 'vitest'
import type { Command } from '../../../../../src/mon/core/common/service.ts'
import type { MachineDependencies } from '../../../../../src/mon/core/machines/dependencies.ts'
import { Records } from '../../../../../src/mon/core/machines/records.ts'
import { setReplicas } from '../../../../../src/mon/core/machines/replica-count.ts'
import { spreadReplicas } from '../../../../../src/mon/core/machines/replica-placement.ts'
import { MapDriver } from '../map-driver.ts'

/** One OSD with the pool `a`, in a cluster whose size may grow. */
function oneDisk() {
  const driver = new MapDriver({ osd_pool_default_size: 1 })
  const records = new Records()
  records.set('charter', { charter: { store: 'block', size: 1, sizeGrows: true, options: {} } })
  const command = (prefix: string, run: Command['run']): Command => ({ prefix, run, args: [], description: '', permission: 'rw' })
  const parts = { ...driver.services, records, commands: () => driver.services.osdmap.commands } as unknown as MachineDependencies
  driver.services.osdmap.commands = [
    ...driver.services.osdmap.commands,
    command('set', (request, context) => setReplicas(parts, request, context)),
    command('config set', ({ args }) => {
      driver.options.configure({ osd_pool_default_size: String(args['value']) }, () => {})
      return { rc: 0, outs: '', out: '' }
    }),
  ]
  driver.boot(0, { host: 'one' })
  driver.run('osd pool create a 4')
  const size = (): number | undefined => driver.map.poolByName('a')?.size
  const spread = (isAlone = false): number | undefined => {
    if (!isAlone && !records.get('spread')) records.set('spread', { size: 1 })
    spreadReplicas(parts, driver.context)
    driver.commit()
    return size()
  }
  return { driver, size, spread, set: (replicas: number): string => driver.run({ prefix: 'set', replicas }).outs }
}

test('set-replicas refuses whatever would not fit or would stop a PG', () => {
  const { driver, size, set } = oneDisk()
  expect(set(2)).toMatch(/can place only 1/)
  for (const osd of [1, 2]) driver.boot(osd, { host: 'one' })
  driver.report(undefined, { bytes: 4 * 2 ** 30 })
  expect(set(2)).toMatch(/they need 16 GiB more/)
  driver.report()
  expect([set(3), size()]).toEqual([expect.stringMatching(/run 'osd pool set-replicas 2' first/), 1])
  expect([set(2), size()]).toEqual(['set the size of 1 pool, and of new pools, to 2', 2])
  driver.report(() => ['active', 'degraded'])
  expect([set(3), set(1)]).toEqual([expect.stringMatching(/would stop serving; wait/), expect.stringMatching(/cannot lower/)])
  driver.report()
  set(3)
  expect(size()).toBe(3)
})

test.each([false, true])('the third replica waits for the second (which was added by hand: %s)', (isByHand) => {
  const { driver, spread, set } = oneDisk()
  driver.boot(1, { host: 'two' })
  driver.boot(2, { host: 'three' })
  driver.report()
  if (isByHand) set(2)
  expect([spread(), spread()]).toEqual([2, 2])
  driver.report(() => ['active', 'undersized', 'degraded'])
  expect(spread()).toBe(2)
  driver.report()
  expect(spread()).toBe(3)
})

test.each([true, false])('every PG finds a second disk that is 100 times smaller (no machine has ever joined: %s)', (isAlone) => {
  const { driver, spread, set } = oneDisk()
  driver.boot(1, { host: 'one' })
  driver.report()
  expect(set(2)).toMatch(/^set the size/)
  for (const [osd, weight] of [10, 0.1].entries()) driver.run(`osd crush reweight osd.${osd} ${weight}`)
  const copies = (): number[] => [...driver.map.pgsOfPool(1)].map((pg) => driver.map.pgToUpActing(pg).up.length)
  expect(copies()).toContain(1)
  spread(isAlone)
  expect(copies()).toEqual([2, 2, 2, 2])
})
