// A series of cuts: cuts the power of a recorded cluster at one moment after the other.
import { type ChildProcess, fork } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { exited } from '../support/program.ts'
import { promisedAt } from './acknowledged.ts'
import type { CheckRequest, CheckResult } from './checker.ts'
import { isLarge } from './content.ts'
import { damageStore } from './damage.ts'
import { Disk, type NameRule } from './disk.ts'
import type { Survivors } from './file.ts'
import { aimedMoments, largeMoments, type Moment, randomMoments } from './moments.ts'
import { dataDirectoryOf, type Recording } from './recording.ts'

export interface Cut extends Moment {
  /** Of this recording, in the order of time. */
  readonly number: number
  /** Since the first promise. */
  readonly seconds: number
  readonly survivors: Survivors
  readonly result: CheckResult
  /** What it left, where something was lost and that is to be kept. */
  readonly kept: string | undefined
}
export interface SeriesOptions {
  readonly aimed: number
  readonly random: number
  readonly seed: number
  readonly names: NameRule
  /** Only these; undefined: all. */
  readonly numbers: ReadonlySet<number> | undefined
  /** Each cut also damages one file. */
  readonly damages?: boolean
  readonly keep: boolean
  readonly onCut: (cut: Cut) => void
}

const CHECK_MS = 400_000

/** Kills a checker together with the server that it may have started. */
function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

/** The checker's process, and another when it has hung. */
class Checker {
  #process: ChildProcess | undefined
  check(request: CheckRequest): Promise<CheckResult> {
    // In a session of its own: Linux shares its processors out among these, and several recordings are cut at the same time.
    const child = (this.#process ??= fork(join(import.meta.dirname, 'checker.ts'), { detached: true }))
    const { promise, resolve } = Promise.withResolvers<CheckResult>()
    const failed = (problem: string): void => {
      this.#process = undefined
      killGroup(child)
      resolve({ promised: {}, problems: [problem], ms: { start: 0, read: 0, stop: 0, fsck: 0 }, cpuMs: 0 })
    }
    const timer = setTimeout(() => failed(`the cluster hangs: no end after ${CHECK_MS / 1000} s`), CHECK_MS)
    child.once('message', (result) => resolve(result as CheckResult))
    child.once('exit', (code, signal) => failed(`the cluster's process ended with ${signal ?? code}`))
    child.send(request)
    return promise.finally(() => {
      clearTimeout(timer)
      child.removeAllListeners()
    })
  }
  async end(): Promise<void> {
    const child = this.#process
    if (!child) return
    killGroup(child)
    await exited(child)
  }
}

function chooseMoments(
  { root, notes, acknowledged, apis, mons, moments }: Recording,
  { aimed, random: others, seed }: SeriesOptions,
): Moment[] {
  // The cuts begin when every interface has something to lose.
  const first = Math.max(...apis.map((name) => acknowledged.find(({ api }) => api === name)?.at ?? 0))
  const span = { first, last: acknowledged.at(-1)?.at ?? 0 }
  const random = new SimRandom(seed, 'moments')
  const atLarge = apis.every(isLarge) ? aimed : apis.some(isLarge) ? Math.floor(aimed / 2) : 0
  // Only a server's gateway stages its data.
  const targets = mons === 'server' && apis.includes('versions') ? ['versions'] : apis.filter(isLarge)
  const largeTimes = acknowledged.filter(({ api, at }) => targets.includes(api) && at >= first).map(({ at }) => at)
  const all = [
    ...moments,
    ...(aimed > atLarge ? aimedMoments(root, notes, span, aimed - atLarge, random) : []),
    ...(atLarge > 0 ? largeMoments(notes, largeTimes, span, atLarge, random) : []),
    ...randomMoments(span, others, random),
  ]
  return all.sort((a, b) => a.at - b.at)
}

/**
 * A copy that is not durable loses nothing by itself, so no read would reveal it. The block file is left to the reads and to fsck, because
 * its forgotten blocks may be free. Temporary files are never read.
 */
const forgottenMetadata = (disk: Disk): string[] =>
  disk
    .forgottenFiles()
    .filter((file) => !/\/block$|\.dbtmp$|\.(?!0{8})[0-9a-f]{8}-[0-9a-f-]{27}$/.test(file))
    .map((file) => `${file} is still in use, although a failed sync has left a part of it unwritten`)

/** The next directory is rebuilt while a cluster runs on the last one. */
export async function cutAll(recording: Recording, options: SeriesOptions): Promise<Cut[]> {
  const { folder, root, notes, apis, acknowledged } = recording
  const disk = new Disk(root, notes, options.names)
  const checker = new Checker()
  const cuts: Cut[] = []
  let checking: Promise<void> = Promise.resolve()
  try {
    for (const [i, moment] of chooseMoments(recording, options).entries()) {
      const number = i + 1
      if (options.numbers && !options.numbers.has(number)) continue
      const random = new SimRandom(options.seed, `cut ${number}`)
      const survivors = random.below(2) === 0 ? 'nothing' : 'some'
      const dir = join(folder, `cut-${number}`)
      disk.advance(moment.at)
      disk.rebuild(dataDirectoryOf(dir, recording), survivors, random)
      const why = options.damages ? `${moment.why}; ${damageStore(dataDirectoryOf(dir, recording), random)}` : moment.why
      const forgotten = moment.isRewritten ? forgottenMetadata(disk) : []
      const untouched = `${dir}-untouched`
      if (options.keep) cpSync(dir, untouched, { recursive: true })
      await checking
      checking = (async (): Promise<void> => {
        const checked = await checker.check({
          dir: dataDirectoryOf(dir, recording),
          isServer: recording.mons === 'server',
          program: recording.program,
          apis,
          promised: promisedAt(acknowledged, moment.at),
        })
        const result = { ...checked, problems: [...forgotten, ...checked.problems] }
        rmSync(dir, { recursive: true })
        const isKept = options.keep && result.problems.length > 0
        if (!isKept) rmSync(untouched, { recursive: true, force: true })
        const seconds = (moment.at - (acknowledged[0]?.at ?? 0)) / 1e9
        const cut = { ...moment, why, number, seconds, survivors, result, kept: isKept ? untouched : undefined } as const
        cuts.push(cut)
        options.onCut(cut)
      })()
    }
    await checking
  } finally {
    await checker.end()
  }
  return cuts
}
