// `npm run tool -- ceph-test`: Ceph's own test programs on a cluster of Sepiola (docs/reference/ceph-compatibility.md).
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { unpacked } from '../support/ceph-programs.ts'
import { hasProgram, UpCluster } from '../support/program.ts'
import type { TestResult } from './gtest.ts'
import { CLUSTER_ARGS, judge, type Verdict } from './judge.ts'
import { MODEL_CLUSTER_ARGS, modelBesideThrash } from './model.ts'
import { tables } from './tables/mod.ts'

const USAGE = `npm run tool -- ceph-test [PROGRAM...] [--only PATTERN]... [--dir CLUSTER] [--patience SECONDS] [--verbose]
npm run tool -- ceph-test --thrash SECONDS [--dir CLUSTER]
programs: ${tables.map(({ name }) => name).join(' ')}`

function refuse(why: string): never {
  console.error(`${why}\n${USAGE}`)
  process.exit(2)
}
function parse() {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
  try {
    return parseArgs({
      allowPositionals: true,
      options: { only: { ...text, multiple: true }, dir: text, patience: text, thrash: text, verbose: flag },
    })
  } catch (error) {
    return refuse((error as Error).message)
  }
}

const { values, positionals } = parse()
const named = positionals.map(
  (word) =>
    tables.find(({ name }) => [word, `rados_api_${word}`].includes(name) || word === `ceph_test_${name}`) ?? refuse(`no program '${word}'`),
)
const patienceMs = values.patience === undefined ? undefined : Number(values.patience) * 1000
if (patienceMs !== undefined && !(patienceMs > 0)) refuse('--patience is a number of seconds')
const thrashSeconds = Number(values.thrash ?? 0)
if (!Number.isInteger(thrashSeconds) || thrashSeconds < 0) refuse('--thrash is a whole number of seconds')
if (!(await hasProgram(unpacked('ceph_test_rados')))) refuse("Ceph's test programs are missing: .ci/install-ceph-test")

function tell({ name, end, ms, output }: TestResult, isSurprise: boolean): void {
  if (isSurprise || values.verbose) console.log(`  ${name} ${end} in ${Math.round(ms)} ms${isSurprise ? ', against its table' : ''}`)
  if (isSurprise && end !== 'passed') console.log(output.replace(/^/gm, '    '))
}
function report(name: string, verdicts: readonly Verdict[], since: number): void {
  const sum = (kind: 'passed' | 'failed' | 'inapplicable'): number => verdicts.reduce((all, verdict) => all + verdict[kind], 0)
  const seconds = Math.round((performance.now() - since) / 1000)
  console.log(`${name}: ${sum('passed')} of ${sum('passed') + sum('failed')} pass, ${sum('inapplicable')} more do not apply (${seconds} s)`)
}

async function judgeAll(dir: string): Promise<void> {
  const verdicts: Verdict[] = []
  for (const table of named.length > 0 ? named : tables) {
    const since = performance.now()
    verdicts.push(await judge(dir, table, { only: values.only, patienceMs, tell }))
    report(table.name, verdicts.slice(-1), since)
  }
  if (verdicts.length > 1) report('together', verdicts, 0)
  if (verdicts.some(({ surprises }) => surprises.length > 0)) process.exitCode = 1
}

const cluster = values.dir === undefined ? await UpCluster.start(thrashSeconds ? MODEL_CLUSTER_ARGS : CLUSTER_ARGS) : undefined
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void Promise.resolve(cluster?.stop()).finally(() => process.exit(130)))
try {
  const dir = cluster?.dir ?? resolve(values.dir!)
  if (thrashSeconds) console.log('no errors:', await modelBesideThrash(dir, thrashSeconds))
  else await judgeAll(dir)
} finally {
  await cluster?.stop()
}
