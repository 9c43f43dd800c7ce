// Runs `sepiola` commands inside a container, and waits for a state of its cluster.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { type StartedTestContainer, Wait, type WaitStrategy } from 'testcontainers'
import { DAEMONS_RUN_LINE } from '../../src/base/log-lines.ts'
import { checkOptions, SepiolaError } from '../../src/base/mod.ts'
import { withDeadline } from '../../src/env/mod.ts'
import { referencedTimers } from '../../src/env/node/timers.ts'
import { queryTimeoutMs } from '../provision/deadline.ts'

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

/** Polls until `obstacle` returns undefined. The default timeout is 60 seconds. @throws SepiolaError ETIMEDOUT, with the last obstacle. */
export async function waitUntil(goal: string, options: { timeoutMs?: number }, obstacle: () => Promise<string | undefined>): Promise<void> {
  checkOptions(options, { timeoutMs: 'number' })
  const { timeoutMs = 60_000 } = options
  for (const deadline = performance.now() + timeoutMs; ; await sleep(POLL_MS)) {
    const limit = { ms: queryTimeoutMs(deadline), late: () => 'no reply from the container' }
    const last = await withDeadline(referencedTimers, limit, obstacle()).catch((error: Error) => error.message)
    if (last === undefined) return
    if (performance.now() >= deadline) throw new SepiolaError('ETIMEDOUT', `${goal} after ${timeoutMs} ms: ${last}`)
  }
}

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
