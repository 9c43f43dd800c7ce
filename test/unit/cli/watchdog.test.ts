// The watchdog that aborts a command which waits too long for its cluster.
import { expect, test } from 'vitest'
import { type ClusterPresence, COMMAND_LIMITS, runWatchdog, SERVER_LIMITS, type WatchdogLimits } from '../../../src/cli/common/watchdog.ts'
import type { RadosCounters } from '../../../src/librados/mod.ts'

interface Story {
  readonly interrupted?: boolean
  readonly answered?: boolean
  readonly fates?: readonly ClusterPresence[]
}
/** What is said within a hundred looks; the end with its look. */
async function told(limits: WatchdogLimits, { interrupted = false, answered = false, fates = [] }: Story): Promise<string[]> {
  const said: string[] = []
  const over = new AbortController()
  const counters = { opsCompleted: 0 }
  let looks = 0
  const nextLook = async (): Promise<void> => {
    if (answered) counters.opsCompleted++
    if (++looks === 100) over.abort()
  }
  const watched = { rados: { counters: counters as RadosCounters }, dir: 'D', presence: async () => fates[looks - 1] ?? 'there' }
  const io = { signal: interrupted ? AbortSignal.abort() : new AbortController().signal, err: (text: string) => void said.push(text) }
  await runWatchdog(watched, io, limits, over.signal, nextLook).catch((error) => said.push(`${error.code} at ${looks}`))
  return said
}

test('an interrupted command ends soon when nothing answers, and later when it is cleaning up', async () => {
  expect(await told(COMMAND_LIMITS, {})).toEqual([])
  expect(await told(COMMAND_LIMITS, { interrupted: true })).toEqual(['ECANCELED at 3'])
  expect(await told(COMMAND_LIMITS, { interrupted: true, answered: true })).toEqual(['ECANCELED at 15'])
})
test("a server writes its clients' data for as long as the cluster takes it", async () => {
  expect(await told(SERVER_LIMITS, { interrupted: true, answered: true })).toEqual([])
  expect(await told(SERVER_LIMITS, { interrupted: true })).toEqual(['ECANCELED at 30'])
})
test('each stop of the cluster is told once and waited out; its removal ends the command', async () => {
  const stopped = { stopped: 'it is down' }
  expect(await told(COMMAND_LIMITS, { fates: [stopped, stopped, 'there', stopped, 'removed'] })).toEqual([
    'waiting: it is down',
    'waiting: it is down',
    'ESHUTDOWN at 5',
  ])
})
test.each([
  [1, 'interrupted while waiting for the cluster;'],
  [0, 'interrupted;'],
])('with %i operations in flight, the error begins with "%s"', async (opsInFlight, start) => {
  const counters = { opsCompleted: 0, opsInFlight } as RadosCounters
  const watched = { rados: { counters }, dir: 'D', presence: async () => 'there' as const }
  const io = { signal: AbortSignal.abort(), err() {} }
  await expect(runWatchdog(watched, io, COMMAND_LIMITS, new AbortController().signal, async () => {})).rejects.toThrow(start)
})
