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
 * Appends {date, commit, machine, peer, rounds, seconds, warmUpSeconds, figures}: row -> [Sepiola's median, the peer's], without the peer's where it
 * was not measured in this run. `+` after the commit: with changes since.
 */
export async function record(lines: readonly Line[], { peer, rounds, seconds, warmUpSeconds }: Options): Promise<void> {
  const changed = await git('status', '--porcelain', '--untracked-files=no', '--', 'src', 'cluster', 'proto', 'package.json')
  const commit = `${await git('rev-parse', '--short=12', 'HEAD')}${changed === '' ? '' : '+'}`
  const machine = { cores: cpus().length, cpu: cpus()[0]?.model, node: process.version }
  const figures = lines.map(({ row, sepiola, peer }) => [
    row.name,
    [sepiola.median, ...(peer && !peer.given ? [peer.median] : [])].map(short),
  ])
  const entry = {
    date: new Date().toISOString().slice(0, 19),
    commit,
    machine,
    peer: peer?.name,
    rounds,
    seconds,
    warmUpSeconds,
    figures: Object.fromEntries(figures),
  }
  appendFileSync(file, `${JSON.stringify(entry)}\n`)
}
