// `npm run tool -- powercut`: see options.ts.
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { previousRelease } from '../support/previous-release.ts'
import { isLarge } from './content.ts'
import type { FailedSync } from './failed-syncs.ts'
import { NothingToAimAt } from './moments.ts'
import { HELP, type Options, parseOptions } from './options.ts'
import { canRecord, directBytesOf, makeWorkFolder, type Recording, readRecording, record } from './recording.ts'
import { type Cut, cutAll } from './series.ts'

const PROBLEMS_SHOWN = 12
const say = (text: string): void => void process.stderr.write(`${text}\n`)

const nameOf = (mons: Recording['mons']): string => (mons === 'server' ? mons : `${mons} mon`)

function tell(mons: Recording['mons'], { number, seconds, why, survivors, result, kept }: Cut): void {
  const lost = result.problems.length > 0
  const left = survivors === 'nothing' ? 'nothing' : 'some'
  say(`${nameOf(mons)}, cut ${number} at ${seconds.toFixed(3)} s (${why}; of what was not synced ${left} is left): ${lost ? 'LOST' : 'ok'}`)
  for (const problem of result.problems.slice(0, PROBLEMS_SHOWN)) say(`    ${problem}`)
  if (result.problems.length > PROBLEMS_SHOWN) say(`    and ${result.problems.length - PROBLEMS_SHOWN} more`)
  if (kept) say(`    kept: ${kept}`)
}

async function recordAll(options: Options, work: string, failure: FailedSync | undefined): Promise<Recording[]> {
  const previous = options.previous ? await previousRelease() : undefined
  if (previous?.whyNot) throw new Error(previous.whyNot)
  const program = previous && join(previous.folder, 'dist/sepiola.js')
  const recordings: Recording[] = []
  // Nothing listens on these ports until the cuts, and no other recording may get the same ports.
  const held: Server[] = []
  for (const [i, mons] of options.mons.entries()) {
    const folder = join(work, failure ? `${failure.target}-${failure.error}` : `${i + 1}`)
    mkdirSync(folder)
    const { apis, seconds, syncMs } = options
    const recording = await record(folder, { mons, apis, seconds, syncMs, program, failure })
    say(
      `recorded ${nameOf(mons)}: ${recording.acknowledged.length} acknowledged changes, ${recording.notes.length} changes and syncs of files`,
    )
    if (apis.some(isLarge))
      say(`${Math.round(directBytesOf(recording) / 2 ** 20)} MiB were written with direct I/O, which needs --work on ext4 or XFS`)
    recordings.push(recording)
    for (const port of recording.ports)
      held.push(
        createServer()
          .on('error', () => {})
          .listen(port, '127.0.0.1'),
      )
  }
  await Promise.all(held.map((server) => new Promise((closed) => server.close(closed))))
  return recordings
}

async function cutRecording(recording: Recording, options: Options): Promise<(Cut & Pick<Recording, 'mons'>)[]> {
  const { aimed, random, seed, names, damages, keep, cuts: numbers } = options
  const cuts = await cutAll(recording, { aimed, random, seed, names, damages, keep, numbers, onCut: (cut) => tell(recording.mons, cut) })
  const isKept = options.again || (keep && cuts.some(({ result }) => result.problems.length > 0))
  if (isKept) say(`kept: ${recording.folder}`)
  else rmSync(recording.folder, { recursive: true })
  return cuts.map((cut) => ({ mons: recording.mons, ...cut }))
}

async function main(options: Options): Promise<boolean> {
  const work = options.again ? undefined : makeWorkFolder(options.apis, options.work)
  try {
    const cuts: Awaited<ReturnType<typeof cutRecording>> = []
    for (const failure of (work && options.failures) || [undefined]) {
      const recordings = work ? await recordAll(options, work, failure) : [readRecording(options.again as string)]
      cuts.push(...(await Promise.all(recordings.map((recording) => cutRecording(recording, options)))).flat())
    }
    const count = (of: readonly Cut[]): string => `${of.filter(({ result }) => result.problems.length > 0).length} of ${of.length}`
    const promises = cuts.flatMap(({ result }) => Object.values(result.promised)).reduce((sum, keys) => sum + keys, 0)
    if (options.json) process.stdout.write(`${JSON.stringify(cuts)}\n`)
    else {
      const [aimed, random] = [cuts.filter(({ isAimed }) => isAimed), cuts.filter(({ isAimed }) => !isAimed)]
      process.stdout.write(
        `lost something: ${count(aimed)} aimed cuts, ${count(random)} random ones; ${promises} keys looked at (seed ${options.seed})\n`,
      )
    }
    return cuts.every(({ result }) => result.problems.length === 0)
  } finally {
    if (work && !(options.keep && readdirSync(work).length > 0)) rmSync(work, { recursive: true, force: true })
  }
}

try {
  const options = parseOptions(process.argv.slice(2))
  if (options === 'help') process.stdout.write(HELP)
  else if (!(await canRecord())) throw new TypeError('power cuts need Linux and a C compiler (cc): install gcc and libc6-dev')
  else process.exitCode = (await main(options)) ? 0 : 1
} catch (error) {
  if (!(error instanceof TypeError || error instanceof NothingToAimAt)) throw error
  say(`powercut: ${error.message}`)
  process.exitCode = 2
}
