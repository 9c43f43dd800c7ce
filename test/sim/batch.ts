// A batch of seeds runs on several worker processes, and its outcomes are summarised. A worker that exits or times out fails its seed and
// is replaced. A worker that uses too much memory is replaced between two seeds.
import { type ChildProcess, fork } from 'node:child_process'
import type { Counts, Job, Outcome } from './job.ts'
import { merged, replayOf } from './workloads.ts'

const RESULT_MS_MAX = 180_000
const WORKER_BYTES_MAX = 1 << 30

export interface BatchOptions {
  readonly workers: number
  /** The wall-clock time limit of a seed. */
  readonly resultMsMax?: number
  /** Called when a seed finishes. */
  readonly onOutcome?: (outcome: Outcome, job: Job) => void
  /** Called between seeds. Returning true stops the batch early. */
  readonly enough?: () => boolean
  readonly workerModule: string
}
export interface WorkerReply {
  readonly outcome: Outcome
  readonly residentBytes: number
}

/** Runs all jobs. They start in the order of the list, but may finish in any order. */
export async function runBatch(jobs: readonly Job[], options: BatchOptions): Promise<Summary> {
  const summary = new Summary()
  let next = 0
  const lane = async (): Promise<void> => {
    let worker: ChildProcess | undefined
    while (next < jobs.length && !options.enough?.()) {
      const job = jobs[next++] as Job
      worker ??= fork(options.workerModule, ['--worker'], { stdio: ['ignore', 'inherit', 'pipe', 'ipc'] })
      const startedMs = performance.now()
      const answer = await ask(worker, job, options.resultMsMax ?? RESULT_MS_MAX)
      const gone = typeof answer === 'string'
      const outcome = gone ? failedBy(job, answer, performance.now() - startedMs) : answer.outcome
      summary.take(job, outcome)
      options.onOutcome?.(outcome, job)
      if (gone || answer.residentBytes > WORKER_BYTES_MAX) {
        worker.kill('SIGKILL')
        worker = undefined
      }
    }
    worker?.disconnect()
  }
  await Promise.all(Array.from({ length: options.workers }, lane))
  summary.endedMs = performance.now()
  return summary
}

/** Sends a job to a worker. Resolves with its reply, or with the reason why there was none. */
function ask(worker: ChildProcess, job: Job, msMax: number): Promise<WorkerReply | string> {
  return new Promise((resolve) => {
    let said = ''
    const hear = (text: Buffer): void => {
      said = (said + text.toString()).slice(-4000)
    }
    const end = (answer: WorkerReply | string): void => {
      clearTimeout(timer)
      worker.off('message', onMessage)
      worker.off('exit', onExit)
      worker.off('error', onError)
      worker.stderr?.off('data', hear)
      resolve(answer)
    }
    const onMessage = (answer: WorkerReply): void => end(answer)
    const onExit = (code: number | null, signal: string | null): void => end(`the worker exited with ${code ?? signal}\n${said}`)
    const onError = (error: Error): void => end(`the worker failed: ${error.message}`)
    const timer = setTimeout(() => end(`no result within ${msMax / 1000} s\n${said}`), msMax)
    worker.on('message', onMessage)
    worker.on('exit', onExit)
    worker.on('error', onError)
    worker.stderr?.on('data', hear)
    worker.send(job)
  })
}

function failedBy({ workload, seed }: Job, report: string, wallMs: number): Outcome {
  const line = `${workload} seed ${seed}: FAILED, ${report.split('\n')[0]}`
  return {
    workload,
    seed,
    ok: false,
    line,
    report,
    traceHash: '',
    virtualMs: 0,
    wallMs,
    convergedAfterMs: 0,
    faults: {},
    operations: {},
  }
}

interface JobDuration {
  readonly job: Job
  readonly ms: number
}

/** The totals of a batch. */
export class Summary {
  readonly startedMs: number = performance.now()
  endedMs = 0
  readonly green: Record<string, number> = {}
  readonly failures: { readonly job: Job; readonly report: string }[] = []
  runTwice = 0
  virtualMs = 0
  faults: Counts = {}
  operations: Counts = {}
  rare: Counts = {}
  slowest: JobDuration | undefined
  longestConvergence: JobDuration | undefined

  take(job: Job, { ok, report, virtualMs, wallMs, convergedAfterMs, faults, operations, rare }: Outcome): void {
    if (ok) this.green[job.workload] = (this.green[job.workload] ?? 0) + 1
    else this.failures.push({ job, report })
    if (ok && job.twice) this.runTwice++
    this.virtualMs += virtualMs
    this.faults = merged(this.faults, faults)
    this.operations = merged(this.operations, operations)
    this.rare = merged(this.rare, rare ?? {})
    if (wallMs > (this.slowest?.ms ?? 0)) this.slowest = { job, ms: wallMs }
    if (convergedAfterMs > (this.longestConvergence?.ms ?? 0)) this.longestConvergence = { job, ms: convergedAfterMs }
  }

  get ok(): boolean {
    return this.failures.length === 0
  }
  get json(): object {
    const seconds = ((this.endedMs || performance.now()) - this.startedMs) / 1000
    const greens = Object.values(this.green).reduce((sum, n) => sum + n, 0)
    const longest = (l: JobDuration | undefined): object | undefined => l && { ms: Math.round(l.ms), replay: replayOf(l.job) }
    return {
      seeds: greens + this.failures.length,
      green: greens,
      greenByWorkload: this.green,
      ranTwiceWithTheSameTrace: this.runTwice,
      failed: this.failures.map(({ job, report }) => ({ replay: replayOf(job), report })),
      wallSeconds: Math.round(seconds),
      seedsPerMinute: Math.round(((greens + this.failures.length) / seconds) * 60),
      virtualHours: Math.round(this.virtualMs / 36_000) / 100,
      faults: sortedByCount(this.faults),
      operations: sortedByCount(this.operations),
      rareTimings: sortedByCount(this.rare),
      longestConvergence: longest(this.longestConvergence),
      slowestSeed: longest(this.slowest),
    }
  }
  get markdown(): string {
    const s = this.json as Record<string, number> & { failed: { replay: string; report: string }[] }
    const one = ({ ms, job }: JobDuration): string => `${(ms / 1000).toFixed(1)} s (\`${replayOf(job)}\`)`
    const counts = (what: Counts): string =>
      Object.entries(sortedByCount(what))
        .map(([key, n]) => `${key} ${n}`)
        .join(', ') || 'none'
    return [
      `${s.green} of ${s.seeds} seeds passed (${counts(this.green)}), ${s.seedsPerMinute} seeds per minute, ${s.wallSeconds} s; ${s.virtualHours} h of virtual time; ${this.runTwice} seeds ran twice with the same trace`,
      `- faults: ${counts(this.faults)}`,
      `- operations: ${counts(this.operations)}`,
      `- rare timings: ${counts(this.rare)}`,
      ...(this.longestConvergence ? [`- longest convergence: ${one(this.longestConvergence)}`] : []),
      ...(this.slowest ? [`- slowest seed: ${one(this.slowest)}`] : []),
      ...s.failed.map(({ replay, report }) => `- FAILED \`${replay}\`: ${report.split('\n')[0]?.slice(0, 200)}`),
      // Scripts read the last line.
      `${s.green} of ${s.seeds} seeds passed${s.failed[0] ? `; replay: ${s.failed[0].replay}` : ''}`,
      '',
    ].join('\n')
  }
}

const sortedByCount = (counts: Counts): Counts => Object.fromEntries(Object.entries(counts).sort(([, a], [, b]) => b - a))
