// Runs `sepiola` commands inside a container, and waits for a state of its cluster.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { type StartedTestContainer, Wait, type WaitStrategy } from 'testcontainers'
import { DAEMONS_RUN_LINE } from '../../src/base/log-lines.ts'
import { type AbortOptions, SepiolaError, utf8 } from '../../src/base/mod.ts'
import { withDeadline } from '../../src/env/mod.ts'
import { referencedTimers } from '../../src/env/node/timers.ts'
import { abortable } from '../abortable.ts'
import { queryTimeoutMs } from '../provision/deadline.ts'
import { type ClusterStatus, withFaults } from '../startup/status.ts'
import type { ObservedCluster } from '../waiting.ts'

const POLL_MS = 250
const WRONG_USAGE = 2

/** @returns the standard output. @throws SepiolaError EINVAL or EIO, with the command's message. */
export async function runIn(container: StartedTestContainer, command: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await container.exec([...command])
  if (exitCode === 0) return stdout
  throw new SepiolaError(
    exitCode === WRONG_USAGE ? 'EINVAL' : 'EIO',
    stderr.trim() || `${command[0]} exited with ${exitCode} in the container`,
  )
}

export const readJson = async <T>(container: StartedTestContainer, ...words: string[]): Promise<T> =>
  JSON.parse(await runIn(container, ['sepiola', ...words, '--format', 'json'])) as T

type DaemonRow = { readonly id: string; readonly state: string }
export const daemonsIn = (container: StartedTestContainer): Promise<DaemonRow[]> => readJson(container, 'cluster', 'ls')

async function faultsIn(containers: readonly StartedTestContainer[]): Promise<NonNullable<ClusterStatus['injected_faults']>> {
  const rows = containers.map((container) => readJson<{ id: string; faults: string[] }[]>(container, 'cluster', 'inject', 'ls'))
  // The containers at both ends of a link list it.
  const byId = Map.groupBy((await Promise.all(rows)).flat(), ({ id }) => id)
  return [...byId].map(([id, own]) => ({ id, faults: [...new Set(own.flatMap(({ faults }) => faults))] }))
}

/** @param containers the running containers of a cluster. */
export async function statusIn(containers: readonly StartedTestContainer[]): Promise<ClusterStatus> {
  return withFaults(
    ...(await Promise.all([readJson<ClusterStatus>(containers[0] as StartedTestContainer, 'status'), faultsIn(containers)])),
  )
}

/** @param running returns the running containers of a cluster, of which there is at least one. */
export const observedIn = (running: () => readonly StartedTestContainer[]): ObservedCluster => ({
  timers: referencedTimers,
  now: () => performance.now(),
  pollMs: POLL_MS,
  // The arguments of the commands that a wait sends are all positional.
  command: async ({ prefix, format: _, ...args }) => {
    const words = [...String(prefix).split(' '), ...Object.values(args).flat().map(String)]
    return utf8(await runIn(running()[0] as StartedTestContainer, ['sepiola', ...words, '--format', 'json']))
  },
  // A command's exit code does not tell whether a quorum may return.
  isTransient: () => true,
  async runningOsds() {
    const daemons = (await Promise.all(running().map(daemonsIn))).flat()
    return { count: daemons.filter(({ id, state }) => id.startsWith('osd.') && state === 'running').length, mayBeMore: false }
  },
  faults: async () => (await faultsIn(running())).map(({ id, faults }) => `${id} still has an injected fault (${faults.join(', ')})`),
})

/** Polls until `obstacle` returns undefined. @throws SepiolaError ETIMEDOUT, with the last obstacle, or the signal's reason. */
export async function waitUntil(
  goal: string,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
  obstacle: () => Promise<string | undefined>,
): Promise<void> {
  for (const deadline = performance.now() + timeoutMs; ; await sleep(POLL_MS)) {
    const limit = { ms: queryTimeoutMs(deadline), late: () => 'no reply from the container', signal }
    const last = await withDeadline(
      referencedTimers,
      limit,
      obstacle().catch((error: Error) => error.message),
    )
    if (last === undefined) return
    if (performance.now() >= deadline) throw new SepiolaError('ETIMEDOUT', `${goal} after ${timeoutMs} ms: ${last}`)
  }
}

/** Nobody could stop containers whose start ends after the signal has aborted, so they are removed then. */
export const startUnlessAborted = <T extends { stop(): Promise<unknown> }>(
  options: AbortOptions | undefined,
  start: () => Promise<T>,
): Promise<T> =>
  abortable(options, async (signal) => {
    const started = await start()
    if (signal?.aborted) await started.stop()
    return started
  })

/** Waits until `up` or `join` reports that the daemons run. If it fails instead, the error has its last messages. */
export function untilRunning(): WaitStrategy {
  const strategy = Wait.forLogMessage(DAEMONS_RUN_LINE)
  const wait = strategy.waitUntilReady.bind(strategy)
  strategy.waitUntilReady = (container, ...rest) =>
    wait(container, ...rest).catch(async (cause: Error) => {
      const frames = await container.logs({ stderr: true, tail: 5 })
      let text = ''
      // A frame has a header of 8 bytes, which ends with the length of its text.
      for (let at = 8; at <= frames.length; at += frames.readUInt32BE(at - 4) + 8)
        text += frames.subarray(at, at + frames.readUInt32BE(at - 4))
      throw new SepiolaError('EIO', `the cluster in the container did not start: ${text.trim() || cause.message}`, { cause })
    })
  return strategy
}
