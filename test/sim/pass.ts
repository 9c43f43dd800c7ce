// Runs a simulated job inside a test. A failure includes the command that replays it.
import type { Job } from './job.ts'
import { replayOf, runJob } from './workloads.ts'

/** Returns the trace hash. @throws Error with the replay command if the run fails. */
export async function pass(job: Job): Promise<string> {
  const { ok, report, traceHash } = await runJob(job)
  if (!ok) throw new Error(`replay: ${replayOf(job)}\n${report}`)
  return traceHash
}
