// test/bench/history.jsonl: a line for each run that was recorded, oldest first.
import { appendFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { root, run } from '../support/program.ts'
import type { Options } from './options.ts'
import type { Line } from './report.ts'

const file = join(import.meta.dirname, 'history.jsonl')
const short = (value: number): number => Number(value.toPrecision(4))

async function git(...args: string[]): Promise<string> {
  return (await run('git', ['-C', root, ...args])).stdout.trim()
}

/**
 * Appends {date, commit, machine, table, sepiola, rounds, seconds, keys, largeKeys, warmUpSeconds, medians}, where `medians` maps each row
 * to the medians of the sides that were measured. A `+` after the commit marks uncommitted changes. Older lines have `figures` instead,
 * which maps a row to [Sepiola, Ceph 16] and gives memory as resident size.
 */
export async function record(lines: readonly Line[], options: Options): Promise<void> {
  const { table, sepiola, rounds, seconds, keys, largeKeys, warmUpSeconds } = options
  const changed = await git('status', '--porcelain', '--untracked-files=no', '--', 'src', 'cluster', 'proto', 'package.json')
  const commit = `${await git('rev-parse', '--short=12', 'HEAD')}${changed === '' ? '' : '+'}`
  const machine = { cores: cpus().length, cpu: cpus()[0]?.model, node: process.version }
  const medians = lines.map(({ row, outcomes }) => [
    row.name,
    Object.fromEntries(Object.entries(outcomes).map(([source, outcome]) => [source, outcome && short(outcome.median)])),
  ])
  const entry = {
    ...{ date: new Date().toISOString().slice(0, 19), commit, machine, table },
    ...{ sepiola, rounds, seconds, keys, largeKeys, warmUpSeconds, medians: Object.fromEntries(medians) },
  }
  appendFileSync(file, `${JSON.stringify(entry)}\n`)
}
