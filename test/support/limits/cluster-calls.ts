// The calls that control a cluster and take a signal. test/unit/cluster/signals.test.ts runs them while the only monitor is paused.
import type { StartedSepiolaContainer, StartedSepiolaContainerCluster } from '../../../cluster/containers/mod.ts'
import type * as library from '../../../cluster/mod.ts'
import type { Cluster, ClusterState, Runner, Simulation } from '../../../cluster/mod.ts'
import type { AdminCommand } from '../../../src/base/commands/ask.ts'

export interface Controls {
  readonly library: typeof library
  readonly containers: typeof import('../../../cluster/containers/mod.ts')
  readonly cluster: Cluster
  readonly shared: Pick<Cluster, 'waitForHealth' | 'waitForClean' | 'status' | 'connect' | 'cutLink' | 'reset' | 'kill'>
  readonly sim: Simulation
  readonly state: ClusterState
  readonly runner: Runner
  /** The commands of these never return. */
  readonly container: StartedSepiolaContainer
  readonly machines: StartedSepiolaContainerCluster
  readonly command: AdminCommand
}
type Call = (controls: Controls, options: { signal: AbortSignal }) => Promise<unknown>

const ARGUMENTS = {
  kill: ['osd.0', 'SIGKILL'],
  start: ['osd.0'],
  stop: ['osd.0'],
  stopDaemon: ['osd.0'],
  pause: ['osd.0'],
  resume: ['osd.0'],
  partition: [[['osd.0'], ['mon.a']]],
  cutLink: ['osd.0', 'mon.a'],
  healLink: ['osd.0', 'mon.a'],
  inject: ['osd.0', { diskFull: true }],
  addOsd: [{}],
  addServer: ['mds'],
  rebuildMonitor: ['mon.a'],
  log: ['text'],
  sepiola: [['status']],
  sleep: [1e9],
  until: [() => false],
} as Readonly<Record<string, readonly unknown[]>>

/** Calls each method with its arguments, and then the options or the bare signal. */
const methods = (type: string, key: keyof Controls, names: string): Record<string, Call> =>
  Object.fromEntries(
    names.split(' ').map((name) => {
      const call: Call = (controls, options) =>
        Reflect.get(controls[key], name).call(controls[key], ...(ARGUMENTS[name] ?? []), key === 'runner' ? options.signal : options)
      return [`${type}#${name}`, call]
    }),
  )
const WAITS = 'status waitForClean waitForHealth'
const FAULTS = 'start pause resume partition cutLink healLink heal inject'

/** These wait for as long as the monitor is paused. */
export const STALLED_CALLS: Readonly<Record<string, Call>> = {
  ...methods('Cluster', 'cluster', `${WAITS} connect log`),
  ...methods('SharedCluster', 'shared', `${WAITS} connect`),
  ...methods('Simulation', 'sim', 'status waitForClean connect sleep until'),
  // The default timeout could pass in virtual time before the signal aborts.
  'Simulation#waitForHealth': ({ sim }, options) => sim.waitForHealth({ ...options, timeoutMs: Number.POSITIVE_INFINITY }),
  ...methods('StartedSepiolaContainer', 'container', `${WAITS} ${FAULTS} kill sepiola`),
  ...methods('StartedSepiolaContainerCluster', 'machines', `${WAITS} cutLink healLink heal`),
  awaitMonitor: ({ library, command }, options) => library.awaitMonitor(command, 'b', options),
  rotateKey: ({ library, cluster, command }, options) => library.rotateKey(cluster.dir, 'osd.0', command, options),
  rotateAdminKey: ({ library, cluster, command }, options) =>
    library.rotateAdminKey(cluster.dir, command, () => cluster.connect(), options),
  stopAll: ({ library, cluster }, options) => library.stopAll(cluster.layout, { stop: () => new Promise(() => {}) }, options),
}

/** These wait only briefly, or hold a lock while they wait. They are called with a signal that has aborted, and must change nothing. */
export const OTHER_CALLS: Readonly<Record<string, Call>> = {
  ...methods(
    'Cluster',
    'cluster',
    `${FAULTS} kill stopDaemon addOsd addServer rebuildMonitor snapshot reset disconnect requests clearRequests`,
  ),
  ...methods('SharedCluster', 'shared', 'kill cutLink reset'),
  ...methods('Simulation', 'sim', `${FAULTS} calm`),
  ...methods('Runner', 'runner', 'stop kill pause resume partition inject'),
  ...methods('StartedSepiolaContainerCluster', 'machines', 'start'),
  'StartedSepiolaContainerCluster#kill': ({ machines }, options) => machines.kill('one', options),
  'Simulation#kill': ({ sim }, options) => sim.kill('osd.0', options),
  'Cluster#kill, with the options in place of the signal': ({ cluster }, options) => cluster.kill('osd.0', options),
  'Cluster#restore': ({ cluster, state }, options) => cluster.restore(state, options),
  'ClusterClock#advance': ({ cluster }, options) => cluster.clock.advance(1e9, options),
  'ClusterClock#set': ({ cluster }, options) => cluster.clock.set(1e9, options),
  'ClusterState#save': ({ cluster, state }, options) => state.save(`${cluster.dir}/saved`, options),
  'ClusterState.load': ({ library, cluster }, options) => library.ClusterState.load(`${cluster.dir}/saved`, options),
  'SepiolaContainer#start': ({ containers }, options) => new containers.SepiolaContainer('none').start(options),
  'SepiolaContainerCluster#start': ({ containers }, options) => new containers.SepiolaContainerCluster('none').start(options),
  addOsd: ({ library, cluster, command }, options) => library.addOsd(cluster.dir, {}, command, undefined, options),
  addServer: ({ library, cluster, command }, options) => library.addServer(cluster.dir, 'mds', command, undefined, options),
  rebuildMonitor: ({ library, cluster, command }, options) => library.rebuildMonitor(cluster.dir, 'mon.a', command, options),
  endAbandoned: ({ library, cluster }, options) => library.endAbandoned(cluster.dir, cluster.layout, options),
  findDashboard: ({ library, cluster }, options) => library.findDashboard(cluster.dir, undefined, options),
}

/** These clean up, so they begin even if their signal has aborted. */
export const FINAL_CALLS: Readonly<Record<string, Call>> = {
  'StartedSepiolaContainerCluster#stop': ({ machines }, options) => machines.stop(options),
  'Cluster#stop': ({ cluster }, options) => cluster.stop(options),
}
