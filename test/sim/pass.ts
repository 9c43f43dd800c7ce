// Runs a simulated job inside a test. A failure includes the command that replays it.
import type { Job, Outcome } from './job.ts'
import { replayOf, runJob } from './workloads.ts'

/** @throws Error with the replay command if the run fails. */
export async function pass(job: Job): Promise<Outcome> {
  const outcome = await runJob(job)
  if (!outcome.ok) throw new Error(`replay: ${replayOf(job)}\n${outcome.report}`)
  return outcome
}
