// Runs one of Ceph's test programs on a cluster, and compares the results with its table.
import { matchesGlob } from 'node:path'
import { CephPrograms, unpacked } from '../support/ceph-programs.ts'
import { fileUserOf } from './file-user.ts'
import { listTests, runTests, type TestResult } from './gtest.ts'
import { withOwnLoader } from './own-loader.ts'
import type { Table } from './tables/types.ts'

/** Three OSDs are the fewest for the programs' erasure-coded pools. */
export const CLUSTER_ARGS = ['--mons', '1', '--osds', '3', '--rgw', '0', '--mds', '1']

export interface Choice {
  /** Patterns of the tests to run; absent: all that apply. */
  readonly only?: readonly string[] | undefined
  readonly patienceMs?: number | undefined
  readonly tell?: (result: TestResult, isSurprise: boolean) => void
}
export interface Verdict {
  readonly passed: number
  readonly failed: number
  /** By the table, or by the test's own word. */
  readonly inapplicable: number
  /** Tests that fail though the table does not say so, or pass though it does. */
  readonly surprises: readonly TestResult[]
}

const flat = (name: string): string => name.replaceAll('/', '_')
const isAmong = (name: string, patterns: readonly string[]): boolean => patterns.some((pattern) => matchesGlob(flat(name), flat(pattern)))

/** `dir`: the cluster's directory. */
export async function judge(
  dir: string,
  table: Table,
  { only = ['*'], patienceMs = table.patienceMs ?? 300_000, tell }: Choice = {},
): Promise<Verdict> {
  using fileUser = table.usesFiles ? await fileUserOf(dir) : undefined
  const cwd = fileUser?.dir ?? dir
  const wrapper = unpacked(`ceph_test_${table.name}`)
  const program = table.restartsItself ? withOwnLoader(wrapper, cwd) : { path: wrapper, env: {} }
  const env = { ...new CephPrograms(cwd).env, ...program.env, ...table.env }
  const launch = { path: program.path, env, cwd, user: fileUser?.ids, patienceMs }
  const chosen = (await listTests(launch)).filter((name) => isAmong(name, only))
  const applying = chosen.filter((name) => !isAmong(name, Object.values(table.inapplicable ?? {}).flat()))
  const verdict = { passed: 0, failed: 0, inapplicable: chosen.length - applying.length, surprises: [] as TestResult[] }
  await runTests(launch, applying, (result) => {
    const { name, end, output } = result
    // All tests of a suite are skipped when its setup has failed.
    const kind = end === 'passed' ? 'passed' : end === 'skipped' && !output.includes(': Failure') ? 'inapplicable' : 'failed'
    const isSurprise = (kind === 'failed') !== isAmong(name, Object.values(table.failing ?? {}).flat())
    verdict[kind]++
    if (isSurprise) verdict.surprises.push(result)
    tell?.(result, isSurprise)
  })
  return verdict
}
