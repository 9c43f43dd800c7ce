// The supervisor's restarts, on a clock of its own.

import { expect, test } from 'vitest'
import { processRestarts, type RestartPolicy, Supervisor } from '../../../../cluster/daemons/supervisor.ts'
import { causedBy } from '../../../../src/base/causes.ts'
import type { DaemonState } from '../../../../src/datadir/daemon-state.ts'

const running: DaemonState = { name: 'osd.0', pid: 1, state: 'running' }
const stopped: DaemonState = { name: 'osd.0', pid: undefined, state: 'stopped' }
const dead: DaemonState = { ...stopped, state: 'dead', ended: 'was killed' }

/** Checks once per second for 300 s. @returns the seconds at which a start was attempted, and the reports. */
async function watch(
  first: DaemonState,
  stateAt: (second: number) => DaemonState,
  startsAt = (_second: number) => true,
  policy: Partial<RestartPolicy> = {},
) {
  const starts: number[] = []
  const reports: string[] = []
  let second = 0
  const start = async (): Promise<void> => {
    starts.push(second)
    if (!startsAt(second)) throw new Error('its disk is not mounted')
  }
  const restarts = { ...processRestarts(start, (text) => void reports.push(text)), ...policy }
  const supervisor = new Supervisor({ dir: '', states: () => [], restarts, unstarted: first.pid ? [] : [first.name] })
  for (; second < 300; second++) {
    supervisor.restartFailed([stateAt(second)], second * 1000)
    await supervisor.settle()
  }
  return { starts, reports }
}

test('a daemon that keeps crashing is restarted ever more slowly, and never given up', async () => {
  expect((await watch(running, () => dead)).starts).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183, 243])
})

test('a daemon that has run for a minute is restarted immediately again', async () => {
  const { starts } = await watch(running, (second) => (second < 40 || [200, 201].includes(second) ? dead : running))
  expect(starts).toEqual([0, 1, 3, 7, 15, 31, 200, 201])
})

test('an OSD whose disk is missing at boot starts when the disk appears, and the problem is reported once', async () => {
  const { reports } = await watch(
    stopped,
    (second) => (second > 63 ? running : stopped),
    (second) => second >= 60,
  )
  expect(reports).toEqual(['cannot start osd.0, and will keep trying: its disk is not mounted', 'started osd.0'])
})

test.each([
  ['was stopped on purpose', stopped],
  ['has been removed', causedBy({ ...dead }, { kind: 'monitor-removed' })],
])('a daemon that %s is not restarted', async (_what, state) => {
  expect((await watch(running, () => state)).starts).toEqual([])
})

const OF_SERVER = { delay: { firstMs: 0, maxMs: 0 }, failsSilently: false }

test("a server's daemon is tried in every round, unless it is held back or has been stopped since", async () => {
  const never = () => false
  expect((await watch(running, (second) => (second < 4 ? dead : stopped), never, OF_SERVER)).starts).toEqual([0, 1, 2, 3])
  expect((await watch(running, () => dead, never, { ...OF_SERVER, holdsBack: () => true })).starts).toEqual([])
})
