// Cluster.simulate: one simulation for the caller to hold, or a body through seed after seed until one fails.
import { invalid } from '../setup/options.ts'
import { failureOf, recordOf, replayOf, tellIfTestFails, textOf } from './failure.ts'
import { Run } from './run.ts'
import { replayedSeed, settingsOf } from './settings.ts'
import type { SeedsOptions, SimulatedRun, Simulation } from './types.ts'

type Body = (sim: Simulation) => unknown

const DIFFERS =
  'Run once more, this seed went differently, so the replay may too. The body uses real timers, sockets, Date.now, Math.random or what an earlier seed left: ' +
  'give it sim.sleep, sim.now and sim.random.'

/** @param stack of the caller. */
export async function simulate(stack: string, options: SeedsOptions = {}, body?: Body): Promise<Simulation | SimulatedRun[]> {
  if (body !== undefined && typeof body !== 'function') throw invalid('the body of a simulation is a function: async (sim) => {}')
  const settings = settingsOf(options, body !== undefined)
  const replay = replayOf(stack)
  const runOf = (seed: number): Run => new Run(seed, settings, replay(seed), body !== undefined)
  if (!body) {
    const run = runOf(settings.seeds[0] as number)
    tellIfTestFails(() => run.sim)
    await run.boot()
    return run.sim
  }
  const runs: SimulatedRun[] = []
  for (const seed of settings.seeds) {
    const first = await attempt(runOf(seed), body)
    if ('cause' in first) {
      // Whoever replays may be in a debugger, or reading what the body prints.
      const second = replayedSeed() === undefined ? await attempt(runOf(seed), body).catch(() => undefined) : first
      const isSame = second?.record.traceHash === first.record.traceHash && 'cause' in second
      throw failureOf(first.record, textOf(first.cause), {
        cause: first.cause,
        note: isSame || settings.signal?.aborted ? undefined : DIFFERS,
      })
    }
    runs.push(first.record)
  }
  return runs
}

/** `cause`: what the body threw. @throws SimulationFailure if the run could not go on. */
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
