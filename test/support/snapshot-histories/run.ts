// Runs histories in concurrent batches on one file system, and shrinks the failing histories.
// SEPIOLA_TEST_SHRINK sets the number of failures to shrink.
import { answeredWithin } from '../answered.ts'
import type { FileActor } from '../file-calls.ts'
import { generateHistory } from './generate.ts'
import { type Step, TreeModel } from './model.ts'
import { Playback } from './playback.ts'

/** A file system with its clients. */
export interface Site {
  readonly actors: readonly FileActor[]
  /** Mounts a client that has cached nothing. */
  mount(): Promise<FileActor>
  /** Kills the active MDS, and lets another take over. */
  failOver(when: Failover): Promise<void>
  /** Replaces all clients after one has hung, so that its batch can be repeated. Without this method, the hang is a failure. */
  replaceClients?(): Promise<void>
}
/** When the MDS fails: before the last third of the steps, after the steps, or when the files are closed and only a new client reads. */
type Failover = 'never' | 'during' | 'after' | 'closed'
interface Failure {
  readonly steps: readonly Step[]
  readonly error: string
}

const BATCH = 50
const FAILOVERS: readonly Failover[] = ['after', 'during', 'closed', ...Array<Failover>(5).fill('never')]
/** A client that waits for a lost message waits forever, so each stage of a batch has a limit. */
const STAGE_MS_MAX = 200_000
/** Ceph's client has hung twice in a row on Ceph. */
const REPEATS_MAX = 3
const HUNG = 'a call received no answer'
const { SEPIOLA_TEST_SHRINK = '1' } = process.env
let directories = 0

/** Returns the first error of each history. */
async function runBatch(site: Site, histories: readonly (readonly Step[])[], failover: Failover): Promise<(string | undefined)[]> {
  const playbacks = histories.map(() => new Playback(`/history-${directories++}`, site.actors))
  const errors: (string | undefined)[] = histories.map(() => undefined)
  const stage = (act: (playback: Playback, steps: readonly Step[]) => Promise<void>, { evenIfFailed = false } = {}) =>
    Promise.all(
      playbacks.map(async (playback, index) => {
        if (errors.includes(HUNG) || (errors[index] !== undefined && !evenIfFailed)) return
        await answeredWithin(STAGE_MS_MAX, HUNG, act(playback, histories[index]!)).catch((error: Error) => {
          errors[index] ??= error.message
        })
      }),
    )
  const cut = (steps: readonly Step[]): number => Math.ceil((steps.length * 2) / 3)
  await stage((playback, steps) => playback.begin().then(() => playback.play(steps.slice(0, cut(steps)))))
  if (failover === 'during') await site.failOver(failover)
  await stage((playback, steps) => playback.play(steps.slice(cut(steps))))
  if (failover === 'after') await site.failOver(failover)
  await stage((playback) => playback.checkByActors())
  await stage((playback) => playback.closeFiles(), { evenIfFailed: true })
  if (errors.includes(HUNG)) return errors
  if (failover === 'closed') await site.failOver(failover)
  await using fresh = await site.mount()
  await stage((playback) => playback.checkBy(fresh))
  await stage((playback) => playback.removeAll(), { evenIfFailed: true })
  return errors
}

function applicable(steps: readonly Step[]): Step[] {
  const model = new TreeModel()
  return steps.filter((step) => model.apply(step))
}

/** Removes ever shorter runs of steps while the history still fails. Each round tries all runs in one batch. */
async function shrink(site: Site, failure: Failure, failover: Failover): Promise<Failure> {
  let smallest = failure
  for (let width = 8; width >= 1; ) {
    const { steps } = smallest
    const without = (runs: number[]): Step[] => applicable(steps.filter((_, index) => !runs.includes(Math.floor(index / width))))
    const failing = async (choices: number[][]) => {
      const errors = await runBatch(site, choices.map(without), failover)
      return choices.flatMap((runs, index) => (errors[index] ? [{ runs, steps: without(runs), error: errors[index] }] : []))
    }
    const single = await failing(Array.from({ length: Math.ceil(steps.length / width) }, (_, run) => [run]))
    const needless = single.flatMap(({ runs }) => runs)
    const several = needless.length > 1 ? await failing(needless.slice(1).map((_, index) => needless.slice(0, index + 2))) : []
    smallest = several.at(-1) ?? single[0] ?? smallest
    if (width > 1 || single.length === 0) width >>= 1
  }
  return smallest
}

async function explain(site: Site, failure: Failure, failover: Failover): Promise<string> {
  const needed = (await runBatch(site, [failure.steps], 'never'))[0] === undefined ? failover : 'never'
  const { steps, error } = await shrink(site, failure, needed)
  const lines = steps.map(
    ({ actor, action }) => `  ${site.actors[actor]!.name}: ${action.map((word) => (word === '' ? '/' : word)).join(' ')}`,
  )
  return [`shrunk to these steps (failover: ${needed}):`, ...lines, `  ${error}`].join('\n')
}

/** Returns a report for each history that fails. The seed also decides whether the MDS fails. */
export async function runHistories(site: Site, seeds: readonly number[]): Promise<string[]> {
  const reports: string[] = []
  for (const [number, batch] of Map.groupBy(seeds, (seed) => Math.floor(seed / BATCH))) {
    const [histories, failover] = [batch.map(generateHistory), FAILOVERS[number % FAILOVERS.length]!]
    let errors = await runBatch(site, histories, failover)
    for (let repeat = 0; repeat < REPEATS_MAX && errors.includes(HUNG) && site.replaceClients; repeat++) {
      process.stderr.write(`a client hangs, so the batch from seed ${batch[0]} is repeated with new clients\n`)
      await site.replaceClients()
      errors = await runBatch(site, histories, failover)
    }
    if (errors.includes(HUNG)) throw new Error(`SEPIOLA_TEST_SEEDS=${batch[errors.indexOf(HUNG)]}: ${HUNG}`)
    if (batch.length === BATCH && !errors.includes(undefined)) throw new Error(`all histories from seed ${batch[0]} fail: ${errors[0]}`)
    for (const [index, error] of errors.entries()) {
      if (error === undefined) continue
      const shrunk = reports.length < Number(SEPIOLA_TEST_SHRINK) && (await explain(site, { steps: histories[index]!, error }, failover))
      reports.push(`SEPIOLA_TEST_SEEDS=${batch[index]}: ${error}${shrunk ? `\n${shrunk}` : ''}`)
    }
  }
  return reports
}
