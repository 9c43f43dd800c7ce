// How each kind of start ends in each kind of trouble.
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { ClusterOptions } from '../../../../cluster/config/options.ts'
import { serverPolicy } from '../../../../cluster/server/start-policy.ts'
import { clusterPolicy } from '../../../../cluster/startup/policies.ts'
import { startCluster } from '../../../../cluster/startup/startup.ts'
import type { SepiolaError } from '../../../../src/base/mod.ts'
import { FakeCluster, skipSleeps, type Troubles } from './fake-cluster.ts'

const KINDS = ['new cluster', 'existing cluster', 'new server', 'existing server', 'machine', 'server machine'] as const
type Kind = (typeof KINDS)[number]
interface Case extends Troubles {
  readonly options?: ClusterOptions
  /** The options ask for a change of the layout. */
  readonly hasChanges?: boolean
}

/** Describes the end of a start. A failure is "kept" if it may no longer be rolled back. */
async function run(kind: Kind, given: Case): Promise<{ readonly outcome: string; readonly steps: readonly string[] }> {
  const cluster = new FakeCluster(given)
  const created = await cluster.create({ mons: 3, osds: 2, mds: 1, rgw: 1, size: 2 })
  const before = given.hasChanges ? { ...created.layout, rgws: [] } : created.layout
  const prepared = kind.startsWith('new') ? created : { ...created, before }
  if (kind.endsWith('machine')) await cluster.addOtherMachines()
  skipSleeps()
  let hasWarned = false
  let hasRun = false
  const options = { ...given.options, onWarning: () => void (hasWarned = true) }
  const ran = (): void => {
    hasRun = true
    cluster.steps.push('ran')
  }
  const outcome = await startCluster(cluster, prepared, options, kind.includes('server') ? serverPolicy : clusterPolicy, ran).then(
    ({ status, missing }) => {
      const without = missing.map(({ name }) => `-${name}`).sort()
      return [status ? 'up' : 'waiting', ...without, ...(hasWarned ? ['warned'] : [])].join(' ')
    },
    (error: SepiolaError) => (hasRun ? `${error.code} kept` : error.code),
  )
  return { outcome, steps: cluster.steps }
}

const NOUP = { OSDMAP_FLAGS: 'noup flag(s) set' }
const NO_OSD = { failing: { 'osd.0': 'EIO', 'osd.1': 'EIO' }, pgs: 'down' } as const
const TOO_FEW_OSDS = { failing: { 'osd.1': 'EIO' }, pgs: 'undersized+peered' } as const

/** The outcomes are in the order of KINDS. */
const CASES: readonly (readonly [string, Case, string])[] = [
  ['all is well', {}, 'up | up | up | up | up | up'],
  ['a warning stays', { checks: { OSDMAP_FLAGS: 'noout flag(s) set' } }, 'up | up | up | up | up | up'],
  ['one monitor fails', { failing: { 'mon.c': 'EIO' } }, 'EIO | up -mon.c | EIO | up -mon.c | up -mon.c | up -mon.c'],
  ['most monitors fail', { failing: { 'mon.b': 'EIO', 'mon.c': 'EIO' } }, 'EIO | EIO | EIO | EIO | EIO | EIO'],
  ['all monitors fail', { failing: { 'mon.a': 'EIO', 'mon.b': 'EIO', 'mon.c': 'EIO' } }, 'EIO | EIO | EIO | EIO | EIO | EIO'],
  ['one OSD fails', { failing: { 'osd.1': 'EIO' }, pgs: 'active+undersized' }, 'EIO | up -osd.1 | EIO | up -osd.1 | up -osd.1 | up -osd.1'],
  [
    'one OSD exits after its start',
    { dying: ['osd.1'], pgs: 'active+undersized' },
    'EIO | up -osd.1 | EIO | up -osd.1 | up -osd.1 | up -osd.1',
  ],
  ['the gateway fails', { failing: { 'rgw.a': 'EBUSY' } }, 'EBUSY | up -rgw.a | EBUSY | up -rgw.a | up -rgw.a | up -rgw.a'],
  ['too few OSDs are left', TOO_FEW_OSDS, 'EIO | EIO | EIO | up -osd.1 | up -osd.1 | up -osd.1'],
  [
    'too few OSDs are left for a service',
    { ...TOO_FEW_OSDS, options: { startsWithoutData: true } },
    'EIO | up -osd.1 | EIO | up -osd.1 | up -osd.1 | up -osd.1',
  ],
  ['all OSDs fail', NO_OSD, 'EIO | EIO | EIO | EIO | up -osd.0 -osd.1 | up -osd.0 -osd.1'],
  [
    'all OSDs of a service fail',
    { ...NO_OSD, options: { startsWithoutData: true } },
    'EIO | up -osd.0 -osd.1 | EIO | EIO | up -osd.0 -osd.1 | up -osd.0 -osd.1',
  ],
  ['an OSD starts slowly', { slow: ['osd.0'] }, 'up | up | up | up | up -osd.0 | up -osd.0'],
  [
    'an OSD starts more slowly than the timeout',
    { slow: ['osd.0'], options: { timeoutMs: 5000 } },
    'ETIMEDOUT | ETIMEDOUT | up | up | up -osd.0 | up -osd.0',
  ],
  ['the monitors answer slowly', { slow: ['machine announce'] }, 'up | up | up | up | ETIMEDOUT | ETIMEDOUT'],
  ['the flag noup keeps the OSDs down', { down: ['osd.0', 'osd.1'], checks: NOUP, pgs: 'down' }, 'ETIMEDOUT kept | up | up | up | up | up'],
  [
    'noup is set, and there is a timeout',
    { down: ['osd.0', 'osd.1'], checks: NOUP, pgs: 'down', options: { timeoutMs: 9000 } },
    'ETIMEDOUT kept | ETIMEDOUT kept | up | up | ETIMEDOUT kept | up',
  ],
  ['an OSD never boots', { down: ['osd.1'], pgs: 'active+undersized' }, 'ETIMEDOUT kept | up | up | up | ETIMEDOUT kept | up'],
  [
    'an OSD stays down for a bad link',
    { down: ['osd.1'], checks: { OSD_NETSPLIT: '1 bad link' }, pgs: 'active+undersized', options: { timeoutMs: 9000 } },
    'ETIMEDOUT kept | up | up | up | up | up',
  ],
  ['the PGs never peer', { pgs: 'peering' }, 'ETIMEDOUT kept | up | up | up | up | up'],
  [
    'the PGs never peer, and there is a timeout',
    { pgs: 'peering', options: { timeoutMs: 9000 } },
    'ETIMEDOUT kept | ETIMEDOUT kept | up | up | up | up',
  ],
  [
    'the PGs never peer without an OSD',
    { failing: { 'osd.1': 'EIO' }, pgs: 'peering' },
    'EIO | ETIMEDOUT | EIO | up -osd.1 | up -osd.1 | up -osd.1',
  ],
  ['recovery never ends', { pgs: 'active+recovering' }, 'ETIMEDOUT kept | up | up | up | up | up'],
  ['the file system is refused', { failing: { 'fs volume create': 'ERANGE' } }, 'ERANGE | ERANGE | ERANGE | up warned | ERANGE | ERANGE'],
  [
    'the start is interrupted',
    { hanging: ['rgw.a'], options: { signal: AbortSignal.abort() } },
    'ECANCELED | ECANCELED | ECANCELED | ECANCELED | ECANCELED | ECANCELED',
  ],
]

test.each(CASES.flatMap(([name, given, outcomes]) => KINDS.map((kind, n) => [name, kind, outcomes.split(' | ')[n], given] as const)))(
  'if %s, the start of a %s ends as "%s"',
  async (_name, kind, outcome, given) => {
    expect((await run(kind, given)).outcome).toBe(outcome)
  },
)

test.each<[string, Case, string]>([
  ['no monitor is reachable', { isUnreachable: true }, 'waiting'],
  ['no monitor is reachable, and the gateway waits for one', { isUnreachable: true, hanging: ['rgw.a'] }, 'waiting'],
  ['no monitor is reachable, and an OSD fails', { isUnreachable: true, failing: { 'osd.1': 'EIO' } }, 'waiting -osd.1'],
  ['no monitor is reachable for a change', { isUnreachable: true, hasChanges: true }, 'ETIMEDOUT'],
  ['the monitors are being recovered', { isRecovering: true }, 'waiting'],
  ['the monitors are being recovered, and cannot take a change', { isRecovering: true, hasChanges: true }, 'EAGAIN'],
])('a machine among others: if %s', async (_name, given, outcome) => {
  expect((await run('machine', given)).outcome).toBe(outcome)
})

const MILESTONES = ['mon.a', 'osd.0', 'auth get', 'mon getmap', 'mon dump', 'osd down', 'osd stat', 'fs volume create', 'ran']

test.each<[Kind, Case, string]>([
  ['new cluster', {}, 'mon.a, osd.0, osd stat, fs volume create, ran'],
  ['existing cluster', {}, 'mon.a, mon getmap, osd.0, fs volume create, ran'],
  ['existing cluster', { failing: { 'osd.1': 'EIO' } }, 'mon.a, mon getmap, osd.0, osd down, fs volume create, ran'],
  ['existing server', {}, 'mon.a, auth get, mon getmap, osd.0, fs volume create, ran'],
  ['machine', { failing: { 'osd.1': 'EIO' } }, 'mon.a, mon dump, mon getmap, fs volume create, ran, osd.0'],
])('the steps of a %s with %j', async (kind, given, expected) => {
  const { steps } = await run(kind, given)
  expect([...new Set(steps)].filter((step) => MILESTONES.includes(step)).join(', ')).toBe(expected)
})

test('a start that is interrupted before its quorum starts no further daemon', async () => {
  const { steps } = await run('existing cluster', { options: { signal: AbortSignal.abort() } })
  await sleep(60_000)
  expect(steps.filter((step) => /^(osd|mds|rgw)\./.test(step))).toEqual([])
})
