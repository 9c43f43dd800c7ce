// The options of `npm run tool -- powercut`.
import { parseArgs } from 'node:util'
import { type ApiName, apiNames, largeApis, serverApis } from './content.ts'
import { type NameRule, nameRules } from './disk.ts'

export const HELP = `npm run tool -- powercut [options]

Simulates power cuts on real clusters and real files. Three OSDs, a metadata server and an S3 gateway run under load, each in its own process,
while a preloaded library records every file change and every sync. For each cut, the data directory is rebuilt as a power cut could have left it:
data that was not synced is missing in whole or in part. The cluster then starts from that directory in one process. It must become healthy, contain
every write that it acknowledged before the cut, and contain nothing that was never written.
The command needs Linux and a C compiler. It exits with code 1 if any data was lost.

  --mons LIST        test one cluster for each of these monitor counts; the clusters are recorded in turn and cut concurrently (default: 1,3)
  --server           test 'sepiola server' instead of clusters; its interfaces are ${serverApis.join(',')}
  --aimed N          cuts per cluster at risky moments: when a file was created or synced before its predecessor was synced, just after a file
                     name changed, just after a large object was acknowledged, or just before its data is synced (default: 10)
  --random N         cuts per cluster at random moments (default: 10)
  --doors LIST       the interfaces to write through: ${apiNames.join(',')} (default: all)
                     ${largeApis.join(', ')} write, edit and remove objects of 1 to 16 MiB, with direct I/O on ext4 and XFS
  --seconds N        the duration of the load (default: 8)
  --sync-ms N        a delay added to every sync, in milliseconds (default: 0.5)
  --names RULE       when file names become durable (default: ordered)
                     ordered: in order, when any file that has grown is synced, as on ext4 and XFS
                     folder: only when their directory is synced, which is all that POSIX guarantees
  --seed N           the seed that chooses the moments and the surviving data (default: 1)
  --work DIRECTORY   the working directory, which needs up to 2 GiB per cluster (default: /dev/shm if it has space and no large objects are
                     written, otherwise the system's temporary directory)
  --json             print the result as JSON
  --keep             keep the recording of each cluster that lost data, and the directory of each failed cut
  --again DIRECTORY  repeat the cuts on a recording saved by --keep; the same seed gives the same cuts
  --cut LIST         repeat only the cuts with these numbers
`

export interface Options {
  readonly mons: readonly (number | 'server')[]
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
      mons: text,
      server: flag,
      aimed: { ...text, default: '10' },
      random: { ...text, default: '10' },
      doors: text,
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
  if (values.server && values.mons !== undefined) throw new TypeError('--mons cannot be used with --server, which has one monitor')
  const offered: readonly string[] = values.server ? serverApis : apiNames
  const apis = values.doors?.split(',') ?? offered
  for (const api of apis) {
    if (!offered.includes(api)) throw new TypeError(`invalid value '${api}' for --doors: expected one of ${offered.join(', ')}`)
  }
  const names = nameRules.find((rule) => rule === values.names)
  if (!names) throw new TypeError(`--names takes ${nameRules.join(' or ')}, not '${values.names}'`)
  return {
    names,
    mons: values.server ? ['server'] : (values.mons ?? '1,3').split(',').map((one) => numberOf('mons', one, 1, 7)),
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
