// Runs a simulated job in a test, which fails with the line that replays it.
import type { Job } from './job.ts'
import { replayOf, runJob } from './workloads.ts'

/** @returns the trace's hash. @throws Error with the line that replays it. */
export async function pass(job: Job): Promise<string> {
  const { ok, report, traceHash } = await runJob(job)
  if (!ok) throw new Error(`replay: ${replayOf(job)}\n${report}`)
  return traceHash
}
