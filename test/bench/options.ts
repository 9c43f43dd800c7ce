// The options of `npm run bench`.
import { readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { CephOptions } from './ceph-side.ts'
import { rows as cephRows, type Row, seaweedRows } from './rows.ts'

export const HELP = `npm run bench -- [--only SCENARIO]... [--peer ceph|seaweedfs] [options]

Starts a cluster of three OSDs and three replicas on this machine, measures it, and prints a table in Markdown. With a peer, both are measured in
turn in every round, after a warm-up that does not count. Progress goes to standard error.

  --list             the scenarios and their targets
  --only SCENARIO    one scenario, or all whose names begin so (rados, rados-4k); may be given several times. Else all that have a target
  --rounds N         how often each is measured; the table has medians, with the lowest and the highest (3)
  --seconds N        how long each load lasts (5)
  --warm-up N        seconds of small writes and reads before, and as many of PUT and GET where S3 is measured; 0 for none (30)
  --keep-small       leaves objects of 4 KiB where they are, for to remove them takes as long as to write them: for a peer that is thrown away
  --json FILE        the figures as JSON too; - for standard output, in place of the table
  --record           adds the figures to test/bench/history.jsonl

  --peer ceph        a running Ceph, which should have three OSDs and three replicas as well
  --peer-conf FILE   its ceph.conf, with an admin's keyring (else CEPH_CONF names it)
  --peer-pids DIR    a directory with a file for each of its daemons, named as it (osd.0, rgw.a), that holds its pid. With it the peer's CPU is
                     known, and it is stopped (SIGSTOP) while Sepiola is measured; a peer that was paused is left so
  --peer-s3 ENDPOINT,KEY,SECRET    its S3 gateway
  --peer-figures FILE    figures of it that were measured by other means: JSON, scenario -> number in the unit of the table

  --peer seaweedfs   starts a SeaweedFS in a temporary folder, on loopback and without telemetry, and tells it to sync. Both sides are then one
                     server with one copy, and only S3 is measured. With strace installed, a line under the table says what it syncs
  --peer-program FILE    its program (weed, on PATH)

Where no figure of Ceph is measured or told, the table has that of Ceph 16.2 on the machine that the targets were made on, marked as given:
always so for its start and its memory, for it is not new, and for its stalls and its recovery, for they would have to break it.
`

type Peer = ({ readonly name: 'ceph' } & CephOptions) | { readonly name: 'seaweedfs'; readonly program: string }

export interface Options {
  readonly show: 'help' | 'list' | undefined
  /** All that can be measured beside this peer, with their targets. */
  readonly rows: readonly Row[]
  /** Names of rows. */
  readonly wanted: ReadonlySet<string>
  readonly rounds: number
  readonly seconds: number
  readonly warmUpSeconds: number
  readonly keepSmall: boolean
  /** A file, or - for standard output. */
  readonly json: string | undefined
  readonly record: boolean
  readonly peer: Peer | undefined
  /** Row -> the peer's figure. */
  readonly told: Readonly<Record<string, number>>
}

function refuse(text: string): never {
  process.stderr.write(`${text}\n`)
  process.exit(2)
}

function parse() {
  try {
    return parseArgs({
      options: {
        help: { type: 'boolean', short: 'h' },
        list: { type: 'boolean' },
        only: { type: 'string', multiple: true },
        rounds: { type: 'string', default: '3' },
        seconds: { type: 'string', default: '5' },
        'warm-up': { type: 'string', default: '30' },
        'keep-small': { type: 'boolean', default: false },
        json: { type: 'string' },
        record: { type: 'boolean', default: false },
        peer: { type: 'string' },
        'peer-conf': { type: 'string' },
        'peer-pids': { type: 'string' },
        'peer-s3': { type: 'string' },
        'peer-program': { type: 'string' },
        'peer-figures': { type: 'string' },
      },
    }).values
  } catch (error) {
    return refuse(`${(error as Error).message}\n\n${HELP}`)
  }
}
type Values = ReturnType<typeof parse>

function wholeNumber(values: Values, flag: 'rounds' | 'seconds' | 'warm-up', least = 1): number {
  const n = Number(values[flag])
  return Number.isSafeInteger(n) && n >= least ? n : refuse(`--${flag} takes a whole number, ${least} or more`)
}

/** An exact name means that one scenario; else all that begin with it. */
function wantedRows(rows: readonly Row[], only: readonly string[] | undefined, hasPeer: boolean): Set<string> {
  // Without a peer Ceph's programs may not be installed.
  if (!only) return new Set(rows.filter(({ name, target }) => target && (hasPeer || !name.startsWith('stock-'))).map(({ name }) => name))
  const names = rows.map(({ name }) => name)
  const found = only.flatMap((part) => {
    const some = names.includes(part) ? [part] : names.filter((name) => name.startsWith(`${part}-`))
    return some.length > 0 ? some : refuse(`there is no scenario '${part}'; --list names them`)
  })
  return new Set(found)
}

function peerOf(values: Values): Peer | undefined {
  if (values.peer === undefined) return undefined
  const program = values['peer-program'] ?? 'weed'
  // It runs in another folder.
  if (values.peer === 'seaweedfs') return { name: 'seaweedfs', program: basename(program) === program ? program : resolve(program) }
  if (values.peer !== 'ceph') refuse(`--peer takes ceph or seaweedfs, not '${values.peer}'`)
  const conf = values['peer-conf'] ?? process.env['CEPH_CONF'] ?? refuse('--peer ceph needs --peer-conf FILE or CEPH_CONF')
  const [endpoint, accessKeyId, secretAccessKey] = values['peer-s3']?.split(',') ?? []
  const s3 = endpoint && accessKeyId && secretAccessKey ? { endpoint, accessKeyId, secretAccessKey, region: 'us-east-1' } : undefined
  if (values['peer-s3'] !== undefined && !s3) refuse('--peer-s3 takes ENDPOINT,KEY,SECRET')
  return { name: 'ceph', conf, pidsDir: values['peer-pids'], s3 }
}

function toldFigures(rows: readonly Row[], file: string | undefined): Record<string, number> {
  if (file === undefined) return {}
  const told = JSON.parse(readFileSync(file, 'utf8')) as Record<string, number>
  for (const [name, value] of Object.entries(told))
    if (!rows.some((row) => row.name === name) || !(value > 0)) refuse(`${file}: '${name}' is no scenario, or its figure is none`)
  return told
}

export function readOptions(): Options {
  const values = parse()
  const peer = peerOf(values)
  const rows = peer?.name === 'seaweedfs' ? seaweedRows : cephRows
  return {
    show: values.help ? 'help' : values.list ? 'list' : undefined,
    rows,
    wanted: wantedRows(rows, values.only, peer !== undefined),
    rounds: wholeNumber(values, 'rounds'),
    seconds: wholeNumber(values, 'seconds'),
    warmUpSeconds: wholeNumber(values, 'warm-up', 0),
    keepSmall: values['keep-small'],
    json: values.json,
    record: values.record,
    peer,
    told: toldFigures(rows, values['peer-figures']),
  }
}
