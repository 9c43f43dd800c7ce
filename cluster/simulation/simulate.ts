// Cluster.simulate: returns one simulation to the caller, or runs a body with one seed after another until a seed fails.
import { isInterruption, logFailure, processLog } from '../../src/base/mod.ts'
import { invalid } from '../config/options.ts'
import { failureOf, recordOf, replayOf, reportIfTestFails, runnersSignal, textOf } from './failure.ts'
import { type Caller, Run } from './run.ts'
import { replayedSeed, type Settings, settingsOf } from './settings.ts'
import type { SeedsOptions, SimulatedRun, Simulation } from './types.ts'

type Body = (sim: Simulation) => unknown

const DIFFERS =
  'A second run of this seed behaved differently, so the replay may differ too. The body depends on real timers, sockets, Date.now, Math.random or state from an earlier seed: ' +
  'use sim.sleep, sim.now and sim.random instead.'

/** @param stack the caller's stack. */
export async function simulate(stack: string, options: SeedsOptions = {}, body?: Body): Promise<Simulation | SimulatedRun[]> {
  if (body !== undefined && typeof body !== 'function')
    throw invalid('the second argument of Cluster.simulate must be a function, such as async (sim) => {}')
  const settings = settingsOf(options, body !== undefined)
  const caller = { stack, hasBody: body !== undefined, replay: replayOf(stack) }
  if (body) return throughSeeds(settings, caller, body)
  const run = new Run(settings.seeds[0] as number, settings, caller)
  reportIfTestFails(() => run.sim)
  await run.boot()
  return run.sim
}

async function throughSeeds(given: Settings, caller: Caller, body: Body): Promise<SimulatedRun[]> {
  const runs: SimulatedRun[] = []
  const givenUp = runnersSignal()
  const settings = { ...given, signal: given.signal ?? givenUp }
  const once = (seed: number): ReturnType<typeof attempt> => attempt(new Run(seed, settings, caller), body)
  try {
    for (const seed of settings.seeds) {
      const first = await once(seed)
      if ('cause' in first) {
        // Do not run a replayed seed twice, because the user may be debugging it or reading its output.
        const second =
          replayedSeed() === undefined
            ? await once(seed).catch(logFailure(processLog, `cannot repeat seed ${seed}`, isInterruption))
            : first
        const isSame = second?.record.traceHash === first.record.traceHash && 'cause' in second
        const note = isSame || settings.signal?.aborted ? undefined : DIFFERS
        throw failureOf(first.record, caller.stack, textOf(first.cause), { cause: first.cause, note })
      }
      runs.push(first.record)
    }
    return runs
  } catch (error) {
    // Vitest reports only its own timeout.
    const passed = `${runs.length} of ${settings.seeds.length} seeds had passed when the test was cancelled: it may need a longer timeout.`
    if (givenUp?.aborted) process.stderr.write(`${passed}\n${(error as Error).message}\n`)
    throw error
  }
}

/** Runs the body once. `cause` is the error that it threw. @throws SimulationFailure if the run could not continue. */
async function attempt(run: Run, body: Body): Promise<{ record: SimulatedRun; cause?: unknown }> {
  await run.boot()
  const ending = (async () => body(run.sim))().then(
    () => ({}),
    (cause: unknown) => ({ cause }),
  )
  const outcome = await Promise.race([ending, run.broken])
  const record = recordOf(run.sim)
  await run.sim.stop()
  return { ...outcome, record }
}
