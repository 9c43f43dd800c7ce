// The options of `npm run bench`.
import { readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { CephOptions } from './ceph-side.ts'
import { rows as cephRows, type Row, seaweedRows } from './rows.ts'

export const HELP = `npm run bench -- [--only SCENARIO]... [--peer ceph|seaweedfs] [options]

Starts a cluster with three OSDs and three replicas on this machine, measures it, and prints a Markdown table. With --peer, each round measures
Sepiola and the peer alternately, after a warm-up. Progress is written to standard error.

  --list             list the scenarios and their targets
  --only SCENARIO    run the scenarios with this name or prefix, such as rados-4k; repeatable (default: all that have a target)
  --rounds N         the number of measurements per scenario; the table shows their median and range (default: 3)
  --seconds N        the duration of each load (default: 5)
  --warm-up N        the seconds of small writes and reads before measuring, and of S3 and file operations for those scenarios; 0 skips them (default: 30)
  --keep-small       do not delete 4 KiB objects, which takes as long as writing them; use it only with a disposable peer
  --json FILE        also write the figures to FILE as JSON; with -, print JSON instead of the table
  --record           append the figures to test/bench/history.jsonl

  --peer ceph        compare with a running Ceph cluster, which should also have three OSDs and three replicas
  --peer-conf FILE   the peer's ceph.conf, with an admin keyring (default: CEPH_CONF)
  --peer-pids DIR    a directory with a pid file per Ceph daemon, named after the daemon (osd.0, rgw.a). The benchmark then measures the
                     peer's CPU time, and pauses the peer (SIGSTOP) while it measures Sepiola. A peer that was already paused stays paused
  --peer-s3 ENDPOINT,KEY,SECRET    the peer's S3 gateway
  --peer-figures FILE    peer figures that you measured separately: a JSON object that maps scenarios to numbers in the table's units

  --peer seaweedfs   start SeaweedFS in a temporary directory, on loopback, without telemetry and with syncing enabled. Each side then runs one
                     server with one replica, and only S3 is measured. If strace is installed, the report also shows what SeaweedFS syncs
  --peer-program FILE    the SeaweedFS program (default: weed, on PATH)

If a Ceph figure is neither measured nor supplied, the table shows a stored figure for Ceph 16.2, marked "(given)". Ceph's startup time, memory,
stalls and recovery are never measured, because that would require restarting or damaging the peer.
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
