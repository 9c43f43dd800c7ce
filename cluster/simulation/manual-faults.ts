// The faults that a test injects manually in a simulation. They have the same names as the methods of Cluster.

import { type AbortOptions, checkOptions, SepiolaError } from '../../src/base/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'
import { checkFault } from '../../src/rgw/mod.ts'
import { abortable } from '../abortable.ts'
import { faultRows } from '../faults/advice.ts'
import { checkFaults } from '../faults/injected.ts'
import { LINK_OPTIONS, type LinkEnd, type LinkOptions, nameOfEnd } from '../faults/link-ends.ts'
import {
  cutTexts,
  directionsOf,
  isBlocked,
  type Links,
  linkTexts,
  type Names,
  namedGroups,
  WHOLE_LINKS,
  withCuts,
  withoutCuts,
} from '../faults/links.ts'
import { type NamedCall, refuseName } from '../faults/misplaced-names.ts'
import { s3FaultText } from '../faults/s3-faults.ts'
import type { Driver } from './driver.ts'
import { NETWORK } from './faults/context.ts'
import type { RandomFaults } from './faults/random-faults.ts'
import { GATEWAY, type GatewayProcess } from './gateway.ts'
import type { SimCluster } from './sim-cluster.ts'
import type { Simulation } from './types.ts'

export interface ManualFaults {
  readonly calls: Pick<Simulation, 'kill' | 'start' | 'pause' | 'resume' | 'partition' | 'cutLink' | 'healLink' | 'heal' | 'inject'>
  /** Applies the broken links to a new client. */
  clientAdded(): void
  /** Returns a line for each fault that is still active. */
  advice(): string[]
  /** Lists the broken links for the status. */
  rows(): ReturnType<typeof faultRows>
}

/** The user of all simulated clients, and the process of the simulation's own connection. */
const ADMIN = 'client.admin'
const namesOf = (process: string): Names => (process.startsWith('client.') ? [process, ADMIN] : [process])

export function manualFaults(
  cluster: SimCluster,
  gateway: GatewayProcess,
  randomFaults: RandomFaults,
  driver: Driver,
  connections: ReadonlyMap<string, Rados>,
): ManualFaults {
  const { world } = cluster
  const { busy } = randomFaults
  const held = new Set<string>()
  let links = WHOLE_LINKS

  const check = (name: string, clients: readonly string[] = cluster.clients.filter((one) => one === GATEWAY)): string => {
    const all = [...cluster.daemons, ...clients]
    if (all.includes(name)) return name
    throw new SepiolaError('ENOENT', `${name} does not exist in this simulation: expected one of ${all.join(', ')}`)
  }
  const processOf = (end: LinkEnd): string =>
    check([...connections].find(([, rados]) => rados === end)?.[0] ?? nameOfEnd(end), [...cluster.clients, ADMIN])
  /** Waits until no random fault uses the target, because that fault would undo the change when it ends. */
  const change = (what: string, thing: string, isFaulty: () => boolean, work: () => void, options?: AbortOptions): Promise<void> =>
    driver.wait(what, () =>
      abortable(options, async (signal) => {
        if (thing !== NETWORK) check(thing)
        while (busy.has(thing) && !held.has(thing) && !signal?.aborted) await world.sleep(10)
        if (signal?.aborted) throw signal.reason
        work()
        randomFaults.note('by hand', what)
        for (const set of [busy, held]) isFaulty() ? set.add(thing) : set.delete(thing)
      }),
    )
  const onDaemon = (verb: NamedCall, work: (daemon: string) => void) => async (daemon: string, options?: AbortOptions) => {
    refuseName(verb, options)
    return change(
      `${verb} ${daemon}`,
      daemon,
      () => !world.alive(daemon) || world.paused(daemon),
      () => work(daemon),
      options,
    )
  }
  const setLinks = (next: Links): void => {
    links = next
    const all = [...cluster.daemons, ...cluster.clients, ADMIN]
    world.cutLinks(all.flatMap((from) => all.filter((to) => isBlocked(links, namesOf(from), namesOf(to))).map((to) => [from, to] as const)))
  }
  const onNetwork = (what: string, next: () => Links, options?: AbortOptions): Promise<void> =>
    change(
      what,
      NETWORK,
      () => world.network.cuts.size > 0,
      () => setLinks(next()),
      options,
    )
  const onLink = (verb: 'cut' | 'heal') => async (from: LinkEnd, to: LinkEnd, options?: LinkOptions) => {
    const { oneWay, signal } = checkOptions(options, LINK_OPTIONS) ?? {}
    const directions = directionsOf(processOf(from), processOf(to), oneWay)
    const cuts = () => (verb === 'cut' ? withCuts(links.cuts, directions) : withoutCuts(links, directions, namesOf))
    await onNetwork(`${verb} ${cutTexts(directions)}`, () => ({ ...links, cuts: cuts() }), { signal })
  }
  const calls: ManualFaults['calls'] = {
    kill: onDaemon('kill', (daemon) => cluster.kill(daemon)),
    start: onDaemon('start', (daemon) => (daemon === GATEWAY ? gateway.start() : cluster.start(daemon))),
    pause: onDaemon('pause', (daemon) => world.pause(daemon)),
    resume: onDaemon('resume', (daemon) => world.resume(daemon)),
    async heal(options) {
      refuseName('heal', options)
      return onNetwork('heal', () => WHOLE_LINKS, options)
    },
    cutLink: onLink('cut'),
    healLink: onLink('heal'),
    async partition(groups, options) {
      refuseName('partition', options)
      const partition = namedGroups(groups, processOf)
      await onNetwork(`partition ${partition.map((group) => group.join(' ')).join(' | ')}`, () => ({ ...links, partition }), options)
    },
    inject: (daemon, faults, options) =>
      abortable(options, async () => {
        refuseName('inject', options)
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
      }),
  }
  return {
    calls,
    clientAdded(): void {
      if (held.has(NETWORK)) setLinks(links)
    },
    rows: () => faultRows({ faults: () => ({}), partitioned: () => links.partition, cuts: () => links.cuts }),
    advice: () => [
      ...[...held].flatMap((name) => (name === NETWORK ? [] : `${name} is ${world.alive(name) ? 'paused' : 'dead'}`)),
      ...linkTexts(links).map((text) => `${text}: to clear it, run sim.heal()`),
    ],
  }
}
