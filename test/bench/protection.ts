// `npm run bench -- protection [ROUNDS]` measures what the protection against bad sectors costs a server, beside the previous release in
// the same run. Small objects are the worst case, because they have the most metadata for their size.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { quietMachine, sleep } from './cpu.ts'
import { startPaused, takeTurn } from './sides/paused-build.ts'
import type { SingleServer } from './sides/single-server.ts'

const ROUNDS = Number(process.argv[2] ?? 5)
const [WARM_UP_TURNS, TURNS, KEYS_IN_TURN, BYTES] = [20, 80, 1000, 4096]
/** A store has finished its compactions and moved its recovery point by then. */
const REST_MS = 5000

const previous = await previousRelease()
if (previous.whyNot) throw new Error(previous.whyNot)
const previousProgram = join(previous.folder, 'dist/sepiola.js')

const ROWS = ['PUTs per second', 'CPU per PUT (µs)', 'disk after the load (MiB)', 'disk at rest (MiB)'] as const

/** A server that is paused between its turns. */
class Side {
  readonly #server: SingleServer
  readonly #total = { ops: 0, seconds: 0, cpuSeconds: 0 }

  private constructor(server: SingleServer) {
    this.#server = server
  }
  static async start(path: string): Promise<Side> {
    return new Side(await startPaused(path))
  }

  async takeTurn(turn: number): Promise<void> {
    const { ops, seconds, cpuSeconds } = await takeTurn(this.#server, 'put', {
      prefix: `${1000 + turn}/`,
      keys: KEYS_IN_TURN,
      bytes: BYTES,
    })
    if (turn < WARM_UP_TURNS) return
    this.#total.ops += ops
    this.#total.seconds += seconds
    this.#total.cpuSeconds += cpuSeconds
  }

  /** Returns a figure for each row. */
  async finish(): Promise<number[]> {
    const { ops, seconds, cpuSeconds } = this.#total
    const loadedMiB = this.#diskMiB()
    await this.#server.resume()
    await sleep(REST_MS)
    return [ops / seconds, (cpuSeconds * 1e6) / ops, loadedMiB, this.#diskMiB()]
  }
  /** A compaction may remove a file while du runs. du counts a file with two names once. */
  #diskMiB(): number {
    const text = execFileSync('sh', ['-c', 'du -sk data 2>/dev/null; true'], { cwd: this.#server.dir, encoding: 'utf8' })
    return Number.parseInt(text, 10) / 1024
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.end()
  }
}

/** Returns the figures of the previous release and of the current source. */
async function measure(round: number): Promise<[number[], number[]]> {
  await using before = await Side.start(previousProgram)
  await using now = await Side.start(program)
  await quietMachine()
  for (let turn = 0; turn < WARM_UP_TURNS + TURNS; turn++)
    for (const side of (turn + round) % 2 === 0 ? [before, now] : [now, before]) await side.takeTurn(turn)
  return await Promise.all([before.finish(), now.finish()])
}

const median = (values: number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] as number

const results = { previous: [] as number[][], current: [] as number[][] }
for (let round = 0; round < ROUNDS; round++) {
  const [before, now] = await measure(round)
  results.previous.push(before)
  results.current.push(now)
  console.error(`round ${round + 1}: ratios ${now.map((value, row) => (value / (before[row] as number)).toFixed(3)).join(', ')}`)
}
for (const [row, name] of ROWS.entries()) {
  const [before, now] = [results.previous, results.current].map((rounds) => rounds.map((figures) => figures[row] as number)) as [
    number[],
    number[],
  ]
  const ratios = now.map((value, round) => value / (before[round] as number))
  const range = `${Math.min(...ratios).toFixed(3)} to ${Math.max(...ratios).toFixed(3)}`
  console.log(
    `${name}: previous ${median(before).toFixed(0)}, current ${median(now).toFixed(0)}, ratio ${median(ratios).toFixed(3)} (${range})`,
  )
}
