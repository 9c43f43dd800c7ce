// The faults that a test injects manually in a simulation. They have the same names as the methods of Cluster.

import { SepiolaError } from '../../src/base/mod.ts'
import { checkFault } from '../../src/rgw/mod.ts'
import { checkFaults } from '../faults/injected.ts'
import { s3FaultText } from '../faults/s3-faults.ts'
import type { Driver } from './driver.ts'
import { NETWORK } from './faults/context.ts'
import type { RandomFaults } from './faults/random-faults.ts'
import { GATEWAY, type GatewayProcess } from './gateway.ts'
import type { SimCluster } from './sim-cluster.ts'
import type { Simulation } from './types.ts'

type ManualFaults = Pick<Simulation, 'kill' | 'start' | 'pause' | 'resume' | 'partition' | 'heal' | 'inject'>

export function manualFaults(cluster: SimCluster, gateway: GatewayProcess, randomFaults: RandomFaults, driver: Driver): ManualFaults {
  const { world } = cluster
  const { busy } = randomFaults
  const held = new Set<string>()

  const check = (name: string, clients: readonly string[] = cluster.clients.filter((one) => one === GATEWAY)): void => {
    const all = [...cluster.daemons, ...clients]
    if (!all.includes(name))
      throw new SepiolaError('ENOENT', `${name} does not exist in this simulation: expected one of ${all.join(', ')}`)
  }
  /** Waits until no random fault uses the target, because that fault would undo the change when it ends. */
  const change = (what: string, thing: string, isFaulty: () => boolean, work: () => void): Promise<void> =>
    driver.wait(what, async () => {
      if (thing !== NETWORK) check(thing)
      while (busy.has(thing) && !held.has(thing)) await world.sleep(10)
      work()
      randomFaults.note('by hand', what)
      for (const set of [busy, held]) isFaulty() ? set.add(thing) : set.delete(thing)
    })
  const onDaemon = (verb: string, work: (daemon: string) => void) => (daemon: string) =>
    change(
      `${verb} ${daemon}`,
      daemon,
      () => !world.alive(daemon) || world.paused(daemon),
      () => work(daemon),
    )
  const onNetwork = (what: string, work: () => void): Promise<void> => change(what, NETWORK, () => world.network.cuts.size > 0, work)

  return {
    kill: onDaemon('kill', (daemon) => cluster.kill(daemon)),
    start: onDaemon('start', (daemon) => (daemon === GATEWAY ? gateway.start() : cluster.start(daemon))),
    pause: onDaemon('pause', (daemon) => world.pause(daemon)),
    resume: onDaemon('resume', (daemon) => world.resume(daemon)),
    heal: () => onNetwork('heal', () => world.heal()),
    async partition(groups) {
      if (!Array.isArray(groups) || !groups.every(Array.isArray))
        throw new SepiolaError('EINVAL', "invalid partition: expected an array of groups, such as [['osd.0'], ['osd.1', 'osd.2']]")
      for (const name of groups.flat()) check(name, cluster.clients)
      await onNetwork(`partition ${groups.map((group) => group.join(' ')).join(' | ')}`, () => world.partition(groups))
    },
    async inject(daemon, faults) {
      checkFaults(faults)
      const { s3 = [], ...others } = faults
      check(daemon)
      const [other] = Object.keys(others)
      if (other)
        throw new SepiolaError(
          'EINVAL',
          `cannot inject ${other} into a simulation: only s3 is supported, and disk and network faults come from the seed`,
        )
      if (daemon !== GATEWAY) throw new SepiolaError('EINVAL', `cannot inject S3 faults into ${daemon}: they apply only to ${GATEWAY}`)
      gateway.inject(s3.map(checkFault))
      randomFaults.note('by hand', `inject ${s3.map(s3FaultText).join(', ') || 'nothing'}`)
    },
  }
}
