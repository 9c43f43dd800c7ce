// `npm run sim -- --seed N` replays one simulated run and prints its trace hash; `--seeds COUNT [--from FIRST] [--workers W]` is a campaign with a
// summary at its end. `--workload rbd`: images in place of plain objects; `cephfs`: a file system; `s3`: gateways; `poolsnaps`: a pool with snapshots of its own; `ceph-objects` and the like: with clients of Ceph's protocol; `all`: a mixture. `--pg-num`: pg_num goes up and down in each. `--no-snapshots`, `--plain`: the runs as
// they were before there were snapshots, or later kinds of faults. `--out FILE`: the summary, as JSON where the name ends so, else as Markdown.
// `--quiet`: failures and the summary alone. Ctrl-C: the summary of what has run. `--until-failure`: ends with the first. `--verbose` prints every log line. `--regressions`: the seeds that ever failed. Exit 1 when a run failed.
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { type Answer, runCampaign } from './campaign.ts'
import type { Job, Outcome, WorkloadName } from './job.ts'
import { regressions } from './regressions.ts'
import { laboratoryLine, mixed, replayOf, runJob, workloadNames } from './workloads.ts'

const USAGE = `usage: npm run sim -- --seed N | --seeds COUNT [--from FIRST] [--workers W] [--workload ${workloadNames.join('|')}|all] [--out FILE] [--twice-every N] [--seconds-max S] [--until-failure]\n`
/** One seed in so many runs twice. */
const TWICE_EVERY = '50'

function refuse(text: string): never {
  process.stderr.write(`${text}\n${USAGE}`)
  process.exit(2)
}
const options = {
  seed: { type: 'string' },
  seeds: { type: 'string' },
  from: { type: 'string', default: '1' },
  workers: { type: 'string', default: '1' },
  workload: { type: 'string', default: 'objects' },
  'no-snapshots': { type: 'boolean', default: false },
  plain: { type: 'boolean', default: false },
  'pg-num': { type: 'boolean', default: false },
  'twice-every': { type: 'string', default: TWICE_EVERY },
  'seconds-max': { type: 'string', default: '180' },
  regressions: { type: 'boolean', default: false },
  out: { type: 'string' },
  quiet: { type: 'boolean', default: false },
  'until-failure': { type: 'boolean', default: false },
  verbose: { type: 'boolean', default: false },
  worker: { type: 'boolean', default: false },
} as const
const values = parse()
function parse() {
  try {
    return parseArgs({ options }).values
  } catch (error) {
    return refuse((error as Error).message)
  }
}
function wholeNumber(text: string | undefined, what: string): number {
  const n = Number(text)
  return text === undefined || !Number.isSafeInteger(n) || n < 0 ? refuse(`${what} takes a whole number`) : n
}
if (values.workload !== 'all' && !workloadNames.includes(values.workload as WorkloadName)) {
  refuse(`--workload takes ${workloadNames.join(', ')} or all, not '${values.workload}'`)
}

const jobOf = (seed: number): Job => ({
  workload: values.workload === 'all' ? mixed(seed) : (values.workload as WorkloadName),
  seed,
  ...(values['no-snapshots'] ? { snapshots: false } : {}),
  ...(values.plain ? { plain: true } : {}),
  ...(values['pg-num'] ? { pgNum: true } : {}),
})
function campaignJobs(): Job[] {
  if (values.regressions) return [...regressions]
  const count = wholeNumber(values.seeds, '--seeds')
  const from = wholeNumber(values.from, '--from')
  const every = wholeNumber(values['twice-every'], '--twice-every')
  return Array.from({ length: count }, (_, i) => ({
    ...jobOf(from + i),
    ...(every > 0 && (from + i) % every === 0 ? { twice: true } : {}),
  }))
}
function print(outcome: Outcome, job: Job): void {
  if (!values.quiet || !outcome.ok) process.stdout.write(`${outcome.line}\n`)
  if (!outcome.ok) process.stdout.write(`${outcome.report}\n${laboratoryLine(job, outcome)}\n`)
}

if (values.worker) {
  // Ctrl-C reaches the whole group; the campaign ends its workers itself.
  process.on('SIGINT', () => {})
  process.on('message', async (job: Job) => {
    const outcome = await runJob(job)
    process.send?.({ outcome, residentBytes: process.memoryUsage.rss() } satisfies Answer)
  })
} else if (values.seeds !== undefined || values.regressions) {
  let failed = false
  let interrupted = false
  // The seeds under way end, and the summary tells of what ran; a second signal ends at once.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      interrupted = true
    })
  }
  const summary = await runCampaign(campaignJobs(), {
    workers: Math.max(1, wholeNumber(values.workers, '--workers')),
    resultMsMax: 1000 * wholeNumber(values['seconds-max'], '--seconds-max'),
    onOutcome: (outcome, job) => {
      print(outcome, job)
      failed ||= !outcome.ok
    },
    enough: () => interrupted || (failed && values['until-failure']),
    workerModule: import.meta.filename,
  })
  process.stdout.write(summary.markdown)
  if (values.out)
    writeFileSync(values.out, values.out.endsWith('.json') ? `${JSON.stringify(summary.json, undefined, 2)}\n` : summary.markdown)
  process.exitCode = summary.ok ? 0 : 1
} else {
  const job = jobOf(wholeNumber(values.seed, '--seed'))
  const sink = values.verbose
    ? (timeMs: number, name: string, level: string, message: string, fields: object): void => {
        process.stdout.write(`${timeMs.toFixed(3)} ${name} ${level}: ${message} ${JSON.stringify(fields)}\n`)
      }
    : undefined
  const outcome = await runJob(job, sink)
  print(outcome, job)
  process.stdout.write(outcome.ok ? 'passed\n' : `failed; replay: ${replayOf(job)}\n`)
  process.exitCode = outcome.ok ? 0 : 1
}
