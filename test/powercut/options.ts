// The options of `npm run tool -- powercut`.
import { parseArgs } from 'node:util'
import { type ApiName, apiNames, largeApis, serverApis } from './content.ts'
import { type NameRule, nameRules } from './disk.ts'
import { allFailedSyncs, FAILED_SYNC_APIS, type FailedSync, SYNC_TARGETS } from './failed-syncs.ts'

const TARGETS = Object.keys(SYNC_TARGETS)
const TARGET_LINES = TARGETS.join(', ').replace(/(.{100,}?,) /g, `$1\n${' '.repeat(21)}`)

export const HELP = `npm run tool -- powercut [options]

Simulates power cuts on real clusters and real files. Three OSDs, a metadata server and an S3 gateway run under load, each in its own process,
while a preloaded library records every file change and every sync. For each cut, the data directory is rebuilt as a power cut could have left it:
data that was not synced is missing in whole or in part. The cluster then starts from that directory in one process. It must become healthy, contain
every write that it acknowledged before the cut, and contain nothing that was never written.
The command needs Linux and a C compiler. It exits with code 1 if any data was lost.

  --mons LIST        test one cluster for each of these monitor counts; the clusters are recorded in turn and cut concurrently (default: 1,3)
  --server           test 'sepiola server' instead of clusters; its interfaces are ${serverApis.join(',')}
  --failed-sync LIST record one server for each of these files and for each of ENOSPC and EIO, and let one sync of the file fail. Its data stays
                     readable but is not durable. The power is cut after further writes, and again after a restart. LIST is 'all', or from:
                     ${TARGET_LINES}
  --damage           give one file of a KV store a run of up to 256 bad, lost or misplaced sectors at each cut
  --previous         test the server of the previous release
  --aimed N          cuts per cluster at risky moments: when a file was created or synced before its predecessor was synced, just after a file
                     name changed, just after a large object was acknowledged, or just before its data is synced (default: 10,
                     or 0 with --failed-sync)
  --random N         cuts per cluster at random moments (default: 10, or 0 with --failed-sync)
  --apis LIST        the interfaces to write through: ${apiNames.join(',')} (default: all)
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
  readonly failures: readonly FailedSync[] | undefined
  readonly damages: boolean
  readonly previous: boolean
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
      'failed-sync': text,
      damage: flag,
      previous: flag,
      aimed: text,
      random: text,
      apis: text,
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
  const targets = values['failed-sync'] === 'all' ? TARGETS : values['failed-sync']?.split(',')
  for (const target of targets ?? []) {
    if (!TARGETS.includes(target)) throw new TypeError(`invalid value '${target}' for --failed-sync: expected one of ${TARGETS.join(', ')}`)
  }
  const isServer = values.server || values.previous || targets !== undefined
  if (isServer && values.mons !== undefined) throw new TypeError('--mons cannot be used with a server, which has one monitor')
  const offered: readonly string[] = isServer ? serverApis : apiNames
  const apis = values.apis?.split(',') ?? (targets ? FAILED_SYNC_APIS : offered)
  const standardCuts = targets ? '0' : '10'
  for (const api of apis) {
    if (!offered.includes(api)) throw new TypeError(`invalid value '${api}' for --apis: expected one of ${offered.join(', ')}`)
  }
  const names = nameRules.find((rule) => rule === values.names)
  if (!names) throw new TypeError(`--names takes ${nameRules.join(' or ')}, not '${values.names}'`)
  return {
    names,
    failures: targets && allFailedSyncs(targets),
    damages: values.damage,
    previous: values.previous,
    mons: isServer ? ['server'] : (values.mons ?? '1,3').split(',').map((one) => numberOf('mons', one, 1, 7)),
    aimed: numberOf('aimed', values.aimed ?? standardCuts, 0, 10_000),
    random: numberOf('random', values.random ?? standardCuts, 0, 10_000),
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
