// Mutation testing of the simulator:
// `npm run tool -- mutants [--only PATTERN] [--skip COUNT] [--seeds 500] [--from 1] [--workers 1] [--list] [--out FILE]`.
// It plants each bug of mutants.ts in a copy of the sources, runs seeds until one fails, and prints how many seeds that took. It
// exits with status 1 if a bug was not found within `--seeds` seeds.
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { runBatch } from '../batch.ts'
import type { Job, Outcome } from '../job.ts'
import { planOf } from '../scenario.ts'
import { mutants } from './mutants.ts'
import { type Mutant, planted } from './plant.ts'

const root = join(import.meta.dirname, '..', '..', '..')
const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    skip: { type: 'string', default: '0' },
    seeds: { type: 'string', default: '500' },
    from: { type: 'string', default: '1' },
    workers: { type: 'string', default: '1' },
    list: { type: 'boolean', default: false },
    out: { type: 'string' },
  },
})
const chosen = mutants.filter(({ name }) => new RegExp(values.only).test(name)).slice(Number(values.skip))
if (values.list) {
  for (const { name, file } of chosen) process.stdout.write(`${name} (${file})\n`)
  process.exit(0)
}

const folder = mkdtempSync(join(tmpdir(), 'sepiola-mutants-'))
process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1))
for (const name of ['src', 'proto', 'cluster', 'dashboard', 'scripts', 'test', 'package.json', 'vitest.config.ts'])
  cpSync(join(root, name), join(folder, name), { recursive: true })
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))

const originals = new Map<string, string>()
function original(file: string): string {
  const known = originals.get(file) ?? readFileSync(join(folder, file), 'utf8')
  originals.set(file, known)
  return known
}

/** A batch draws these choices from the seed, but they do not affect the runs in which a bug can show. */
const AS_IN_A_BATCH = { snapshots: true, coordination: false, plain: false, changePgNum: false }
/** The wall-clock time limit of a seed, because a bug may make a run endless. */
const SEED_MS_MAX = 600_000
const from = Number(values.from)

interface Detection {
  readonly seed: number
  readonly what: string
}
type Kind = Pick<Mutant, 'workload' | 'where' | 'tests'>
/** Returns the first failure of a batch, or undefined. Seeds in which the bug cannot show are skipped, but still counted. */
async function hunt(first: number, seeds: number, { workload = 'objects', where, tests }: Kind): Promise<Detection | undefined> {
  if (tests) return huntByTests(tests, first + seeds - 1)
  const jobs = Array.from({ length: seeds }, (_, i): Job => ({ workload, seed: first + i })).filter(
    ({ seed }) => !where || where(planOf(seed, new SimRandom(seed, 'plan'), AS_IN_A_BATCH)),
  )
  let failed: Outcome | undefined
  await runBatch(jobs, {
    workers: Number(values.workers),
    resultMsMax: SEED_MS_MAX,
    workerModule: join(folder, 'test/sim/main.ts'),
    onOutcome: (outcome) => {
      if (!outcome.ok) failed ??= outcome
    },
    enough: () => failed !== undefined,
  })
  return failed && { seed: failed.seed, what: failed.report.split('\n')[0]?.slice(0, 160) ?? '' }
}

/** Runs a test file instead of a batch. Its randomised tests use the seeds up to `last`. */
function huntByTests(file: string, last: number): Detection | undefined {
  const args = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', file, '--bail=1', '--reporter=dot']
  const env = { ...process.env, NO_COLOR: '1', SEPIOLA_TEST_SEEDS: `1-${last}` }
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: folder, env, encoding: 'utf8' })
  if (status === 0) return undefined
  const [, name = '', error = stderr] = /FAIL .*?> (.*)\n(.*)/.exec(stderr) ?? []
  return { seed: Number(/^seed (\d+)/.exec(name)?.[1] ?? from), what: `${name}: ${error}`.slice(0, 160) }
}

async function tryOne(mutant: Mutant): Promise<string> {
  const startedMs = performance.now()
  const sources = planted(original, mutant)
  for (const [file, source] of sources) writeFileSync(join(folder, file), source)
  const first = mutant.seed ?? from
  const found = await hunt(first, Number(values.seeds), mutant).finally(() => {
    for (const file of sources.keys()) writeFileSync(join(folder, file), original(file))
  })
  const line = (result: string, what = ''): string =>
    `| ${mutant.name} | ${result} | ${Math.round((performance.now() - startedMs) / 1000)} s | ${what.replaceAll('|', '/')} |`
  if (!found) {
    missed++
    return line(`MISSED in ${values.seeds}`)
  }
  if (/ReferenceError|SyntaxError/.test(found.what)) throw new Error(`mutant '${mutant.name}' is not valid code: ${found.what}`)
  if (mutant.failsWith && !found.what.includes(mutant.failsWith)) {
    missed++
    return line(`seed ${found.seed} FAILS ELSEWHERE`, found.what)
  }
  // A seed that also fails without the bug has not detected it.
  const anyway = await hunt(found.seed, 1, { workload: mutant.workload, tests: mutant.tests })
  if (!anyway) return line(String(found.seed - first + 1), found.what)
  missed++
  return line(`seed ${found.seed} ALSO FAILS WITHOUT THE BUG`, anyway.what)
}

let missed = 0
// Check that every mutant still matches the sources before running any.
for (const mutant of chosen) planted(original, mutant)
const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim()
const lines = [
  `${chosen.length} planted bugs at ${commit}, at most ${values.seeds} seeds each`,
  '',
  '| bug | seeds | time | found as |',
  '| --- | --- | --- | --- |',
]
process.stdout.write(`${lines.join('\n')}\n`)
for (const mutant of chosen) {
  const line = await tryOne(mutant)
  lines.push(line)
  process.stdout.write(`${line}\n`)
}
lines.push('', `${chosen.length - missed} of ${chosen.length} found`)
process.stdout.write(`\n${lines.at(-1)}\n`)
if (values.out) writeFileSync(values.out, `${lines.join('\n')}\n`)
process.exitCode = missed === 0 ? 0 : 1
