// The options of `npm run powercut`.
import { parseArgs } from 'node:util'
import { type ApiName, apiNames, largeApis } from './content.ts'
import { type NameRule, nameRules } from './disk.ts'

export const HELP = `npm run powercut -- [options]

Cuts the power of real clusters, on real files. A cluster of three OSDs, a metadata server and an S3 gateway runs under load, each daemon in its process,
while a preloaded library notes every change of a file and every sync. Then its directory is rebuilt as a power cut at some moment can have left
it: of what no sync had covered nothing is there, or any part. The cluster is started on that, inside one process, and must be healthy
and have all that it had acknowledged by that moment, and nothing that never was. Needs Linux and a C compiler. Exit code 1 when anything was lost.

  --mons LIST        a cluster for each of these numbers of monitors; they are recorded one after the other, and cut at the same time (1,3)
  --aimed N          cuts of each cluster when a file was begun or synced while the one before it was not, or right after a name had changed; with
                     large objects also right after one was acknowledged, or just before the sync of its data ends (10)
  --random N         cuts of each cluster at any moment (10)
  --doors LIST       the interfaces to write through: ${apiNames.join(',')} (all)
                     ${largeApis.join(', ')} write, edit and remove objects of 1 to 16 MiB, with direct I/O on ext4 and XFS
  --seconds N        how long the load lasts (8)
  --sync-ms N        what a sync takes, beside what it takes in the folder of --work (0.5)
  --names RULE       when names of files are durable. ordered: in their order, with the sync of any file that has grown, as on ext4 and XFS; folder: with
                     the sync of their folder alone, which is all that POSIX promises (ordered)
  --seed N           chooses moments, and what survives (1)
  --work DIRECTORY   takes up to 2 GiB for each cluster; the faster the better (the system's temporary folder; without large objects
                     /dev/shm, if it has space)
  --json             the verdict as JSON
  --keep             leave the recordings of clusters that lost something, and what each such cut left
  --again DIRECTORY  cut a recording again that --keep has left: with its seed, the same cuts
  --cut LIST         of those only the ones with these numbers
`

export interface Options {
  readonly mons: readonly number[]
  readonly aimed: number
  readonly random: number
  readonly apis: readonly ApiName[]
  readonly seconds: number
  readonly syncMs: number
  readonly seed: number
  readonly names: NameRule
  readonly work: string | undefined
  readonly json: boolean
  readonly keep: boolean
  readonly again: string | undefined
  readonly cuts: ReadonlySet<number> | undefined
}

function numberOf(name: string, text: string, min: number, max: number, whole = true): number {
  const value = text.trim() === '' ? Number.NaN : Number(text)
  if (!(value >= min && value <= max) || (whole && !Number.isInteger(value)))
    throw new TypeError(`--${name} takes a ${whole ? 'whole ' : ''}number from ${min} to ${max}, not '${text}'`)
  return value
}

/** 'help' where that was asked for. @throws TypeError in a sentence. */
export function parseOptions(argv: readonly string[]): Options | 'help' {
  const text = { type: 'string' } as const
  const flag = { type: 'boolean', default: false } as const
  const { values } = parseArgs({
    args: [...argv],
    options: {
      help: { type: 'boolean', short: 'h' },
      mons: { ...text, default: '1,3' },
      aimed: { ...text, default: '10' },
      random: { ...text, default: '10' },
      doors: { ...text, default: apiNames.join(',') },
      seconds: { ...text, default: '8' },
      'sync-ms': { ...text, default: '0.5' },
      seed: { ...text, default: '1' },
      names: { ...text, default: 'ordered' },
      work: text,
      json: flag,
      keep: flag,
      again: text,
      cut: text,
    },
  })
  if (values.help) return 'help'
  const apis = values.doors.split(',')
  for (const api of apis) {
    if (!(apiNames as readonly string[]).includes(api))
      throw new TypeError(`invalid value '${api}' for --doors: expected one of ${apiNames.join(', ')}`)
  }
  const names = nameRules.find((rule) => rule === values.names)
  if (!names) throw new TypeError(`--names takes ${nameRules.join(' or ')}, not '${values.names}'`)
  return {
    names,
    mons: values.mons.split(',').map((one) => numberOf('mons', one, 1, 7)),
    aimed: numberOf('aimed', values.aimed, 0, 10_000),
    random: numberOf('random', values.random, 0, 10_000),
    apis: apis as ApiName[],
    seconds: numberOf('seconds', values.seconds, 1, 60),
    syncMs: numberOf('sync-ms', values['sync-ms'], 0, 100, false),
    seed: numberOf('seed', values.seed, 0, 2 ** 32 - 1),
    work: values.work,
    json: values.json,
    keep: values.keep,
    again: values.again,
    cuts: values.cut === undefined ? undefined : new Set(values.cut.split(',').map((one) => numberOf('cut', one, 1, 20_000))),
  }
}
