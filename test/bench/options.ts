// The options of `npm run bench`.
import { parseArgs } from 'node:util'
import { clusterRows, everydayRows, MEMORY_UNDER_LOAD, RESIDENT_PEAK, type Row, serverRows } from './rows.ts'
import type { RunningCeph } from './sides/running-ceph.ts'
import { isPeer, isRelease, isSepiola, PEERS, type PeerName, type SepiolaExtras, type SideName } from './sides/side.ts'
import { UsageError } from './usage-error.ts'
import { LARGE_KEYS } from './works/work.ts'

export const HELP = `npm run bench -- [--server | --everyday] [--peer NAMES] [--only SCENARIOS]... [options]

Starts Sepiola, its previous release and its peers on loopback, in the system's temporary folder. It warms them up, measures them in turn,
and prints the median and the range of each figure, and the cost of a request. Progress is written to standard error. A figure that was not
measured stays empty. The exit status is 1 if a load failed. docs/reference/benchmarks.md describes the method.

What is compared:
  (default)          the cluster of 'sepiola up', with three OSDs and three replicas
  --server           'sepiola server', with one copy; only S3 is measured
  --everyday         new servers in everyday use: folders, copies, HTTPS, ranges, versions, one client, rclone and aws. Its only peer is
                     MinIO. A --side must serve HTTPS if $HOME/.minio/certs holds a certificate
  --peer ceph        also start Ceph 20, with three OSDs and three replicas (.ci/install-ceph-20 installs it)
  --peer minio,garage,seaweedfs
                     also start some or all of these servers, with one copy; implies --server (.ci/install-clients --bench installs them)
  --release COMMIT   also build and start this release; repeatable. A release without 'sepiola server' runs one OSD instead
  --no-previous      omit the previous release
  --side NAME=COMMAND
                     also start an S3 server with this shell command; repeatable, and implies --server. It must stay in the foreground,
                     listen on 127.0.0.1:$PORT, keep its data in $DIR, and accept $ACCESS_KEY and $SECRET_KEY. No target refers to it
  --sepiola-arg=ARGUMENT
                     add an argument to 'sepiola up' or 'sepiola server'; repeatable
  --sepiola-env NAME=VALUE
                     set a variable for that command; repeatable. Neither flag applies to releases, or to the rows for Sepiola alone

What is measured:
  --list             list the scenarios and their targets
  --only SCENARIOS   run the scenarios with these names, prefixes or sizes, such as s3-4k or 1m,8m; repeatable. Memory under load refers
                     to the selected loads, or to the default loads if none is selected
  --skip SCENARIOS   omit these scenarios; repeatable. '--skip memory-later' saves two minutes
  --skip SIDE:SCENARIOS
                     omit them for one release, peer or --side, as in minio:s3-4k-list,cold
  --no-calls         do not count system calls, which takes one more turn under strace
  --rounds N         the number of measurements per scenario (default: 3). Without it, --everyday runs rclone, aws and the counts once
  --seconds N        the duration of each timed load (default: 3 for servers, 2 for clusters). The everyday table uses 1.5
  --keys N           the number of 4 KiB objects that an S3 round writes, reads and deletes (default: 5000 for servers, 2000 for clusters)
  --large-keys N     the same for objects of 8 MiB; a round has 6.25 times as many of 1 MiB (default: 64)
  --warm-up N        the seconds of load on each kind of daemon before measuring, and a quarter of that for peers (default: 20)
  --no-wait          do not wait for a quiet machine, and do not repeat a measurement that other programs disturbed

Output:
  --markdown         print the table as the manual shows it, without targets
  --json FILE        also write the figures to FILE as JSON; with -, print JSON instead of the table
  --record           append the medians to test/bench/history.jsonl

With --peer ceph, these options select a Ceph that is already running. Its start is not measured, and Ceph's programs come from PATH.
  --peer-conf FILE   its ceph.conf, with an admin keyring
  --peer-pids DIR    a directory with a pid file per daemon, named after the daemon (osd.0, rgw.a). The benchmark then measures Ceph's CPU time
                     and memory, and pauses Ceph (SIGSTOP) while it measures Sepiola. A cluster that was paused is left paused
  --peer-s3 ENDPOINT,KEY,SECRET
                     its S3 gateway
  --keep-small       leave the 4 KiB objects of 'rados bench' in it, because deleting them takes as long as writing them
`

const SECONDS = { cluster: 2, server: 3, everyday: 1.5 }
const TABLES = { cluster: clusterRows, server: serverRows, everyday: everydayRows }

export interface Options {
  readonly show: 'help' | 'list' | undefined
  /** Whether single servers are compared, and not clusters. */
  readonly isServer: boolean
  readonly table: keyof typeof TABLES
  readonly peers: readonly PeerName[]
  readonly hasPrevious: boolean
  /** The commits of further releases. */
  readonly releases: readonly string[]
  /** The shell command of each `--side`. */
  readonly customSides: ReadonlyMap<SideName, string>
  readonly ceph: RunningCeph | undefined
  readonly sepiola: SepiolaExtras
  /** All rows of this comparison. */
  readonly rows: readonly Row[]
  /** Names of rows. */
  readonly wanted: ReadonlySet<string>
  /** The rows that single sides omit. */
  readonly skipped: ReadonlyMap<SideName, readonly string[]>
  readonly countsCalls: boolean
  readonly rounds: number
  /** The rounds of the everyday loads that take longest. */
  readonly longRounds: number
  readonly seconds: number
  readonly keys: number
  readonly largeKeys: number
  readonly warmUpSeconds: number
  readonly waits: boolean
  readonly keepSmall: boolean
  readonly isMarkdown: boolean
  /** A file, or - for standard output. */
  readonly json: string | undefined
  readonly record: boolean
}

/** A listing needs a full page. */
const KEYS_MIN = 1000
/** Each connection needs an object. */
const LARGE_KEYS_MIN = 16

function refuse(text: string): never {
  throw new UsageError(text)
}

function parse(args: string[]) {
  const [flag, text, texts] = [{ type: 'boolean' }, { type: 'string' }, { type: 'string', multiple: true }] as const
  const options = {
    ...{ help: { ...flag, short: 'h' }, list: flag, server: flag, everyday: flag, peer: texts, 'sepiola-arg': texts, 'sepiola-env': texts },
    ...{ release: texts, 'no-previous': flag, side: texts, 'no-calls': flag },
    ...{ only: texts, skip: texts, rounds: text, seconds: text, keys: text, 'large-keys': text, 'warm-up': text, 'no-wait': flag },
    ...{ markdown: flag, json: text, record: flag, 'peer-conf': text, 'peer-pids': text, 'peer-s3': text, 'keep-small': flag },
  }
  try {
    return parseArgs({ args, options }).values
  } catch (error) {
    return refuse(`${(error as Error).message}\n--help lists the options`)
  }
}
type Values = ReturnType<typeof parse>

function wholeNumber(values: Values, flag: 'rounds' | 'seconds' | 'keys' | 'large-keys' | 'warm-up', fallback: number, least = 1): number {
  if (values[flag] === undefined) return fallback
  const n = Number(values[flag])
  return Number.isSafeInteger(n) && n >= least ? n : refuse(`invalid --${flag} ${values[flag]}: expected a whole number, ${least} or more`)
}

/** A text selects the scenario of that name, or else the scenarios that begin with it, or else the default scenarios that contain it. */
function select(rows: readonly Row[], lists: readonly string[]): Row[] {
  const parts = lists.flatMap((list) => list.split(','))
  return parts.flatMap((part) => {
    const choices = [
      rows.filter(({ name }) => name === part),
      rows.filter(({ name }) => name.startsWith(`${part}-`)),
      rows.filter(({ name, isOptional }) => !isOptional && `${name}-`.includes(`-${part}-`)),
    ]
    return choices.find((some) => some.length > 0) ?? refuse(`there is no scenario '${part}'; --list names them`)
  })
}

function skippedBySide(rows: readonly Row[], { skip = [] }: Values): Map<SideName, string[]> {
  const skipped = new Map<SideName, string[]>()
  for (const text of skip) {
    const [side = '', ...lists] = text.split(':')
    if (lists.length > 0) skipped.set(side, [...(skipped.get(side) ?? []), ...select(rows, lists).map(({ name }) => name)])
  }
  return skipped
}

function wantedRows(rows: readonly Row[], { only, skip = [], everyday }: Values, hasPeer: boolean): Set<string> {
  const forAllSides = skip.filter((text) => !text.includes(':'))
  const skipped = select(rows, forAllSides)
  const kept = (some: readonly Row[]): Row[] => some.filter((row) => !skipped.includes(row))
  // Without a peer, Ceph's programs may not be installed.
  const defaults = kept(rows.filter(({ name, isOptional }) => !isOptional && (hasPeer || !name.startsWith('stock-'))))
  const chosen = only ? kept(select(rows, only)) : defaults
  chosen.push(...kept(rows.filter(({ name }) => chosen.some(({ warmRow }) => warmRow === name))))
  const isLoad = ({ name }: Row): boolean => (everyday ? !/^(gc|memory)-/.test(name) : /^(rados|stock|rbd|s3|cephfs)-/.test(name))
  if (chosen.some(({ name }) => name === RESIDENT_PEAK || MEMORY_UNDER_LOAD.includes(name)) && !chosen.some(isLoad)) {
    if (!defaults.some(isLoad)) refuse('memory under load cannot be measured, because --skip omits every load')
    chosen.push(...defaults.filter(isLoad))
  }
  return chosen.length > 0 ? new Set(chosen.map(({ name }) => name)) : refuse('--skip omits every selected scenario')
}

function peersOf(values: Values): PeerName[] {
  const names = values.peer?.flatMap((list) => list.split(',')) ?? []
  for (const name of names) if (!isPeer(name)) refuse(`invalid --peer ${name}: expected ${PEERS.join(', ')}`)
  const peers = PEERS.filter((peer) => names.includes(peer))
  if (peers.includes('ceph') && (peers.length > 1 || values.server || values.side))
    refuse('--peer ceph cannot be used with --server, --side or another peer')
  if (values.everyday && peers.some((peer) => peer !== 'minio')) refuse('--everyday cannot be used with another peer than minio')
  return peers
}

function runningCephOf(values: Values, peers: readonly PeerName[]): RunningCeph | undefined {
  const conf = values['peer-conf']
  for (const flag of ['peer-conf', 'peer-pids', 'peer-s3', 'keep-small'] as const)
    if (values[flag] !== undefined && (conf === undefined || !peers.includes('ceph')))
      refuse(`--${flag} applies to a running Ceph: use it with --peer ceph and --peer-conf FILE`)
  if (conf === undefined) return undefined
  const [endpoint, accessKeyId, secretAccessKey] = values['peer-s3']?.split(',') ?? []
  const s3 = endpoint && accessKeyId && secretAccessKey ? { endpoint, accessKeyId, secretAccessKey, region: 'us-east-1' } : undefined
  if (values['peer-s3'] !== undefined && !s3) refuse('invalid --peer-s3: expected ENDPOINT,KEY,SECRET')
  return { conf, pidsDir: values['peer-pids'], s3 }
}

function pairs(values: Values, flag: 'sepiola-env' | 'side', form: string): [name: string, value: string][] {
  return (values[flag] ?? []).map((text) => {
    const at = text.indexOf('=')
    return at > 0 ? [text.slice(0, at), text.slice(at + 1)] : refuse(`invalid --${flag} ${text}: expected ${form}`)
  })
}

function customSidesOf(values: Values): Map<SideName, string> {
  const sides = new Map<SideName, string>()
  for (const [name, command] of pairs(values, 'side', 'NAME=COMMAND')) {
    if (!/^[a-z0-9-]{1,40}$/.test(name)) refuse(`invalid --side name '${name}': expected up to 40 lowercase letters, digits and hyphens`)
    if (sides.has(name) || isSepiola(name) || isPeer(name) || name === 'fio') refuse(`the --side name '${name}' is taken: choose another`)
    sides.set(name, command)
  }
  return sides
}

const commitOf = (text: string): string => (isRelease(text) ? text : refuse(`invalid --release ${text}: expected a commit's hash`))

/** @throws UsageError */
export function readOptions(args: string[]): Options {
  const values = parse(args)
  const peers = peersOf(values)
  const ceph = runningCephOf(values, peers)
  const isServer = values.server === true || values.everyday === true || values.side !== undefined || peers.some((peer) => peer !== 'ceph')
  const table = values.everyday ? 'everyday' : isServer ? 'server' : 'cluster'
  const rows = TABLES[table]
  if (values.markdown && values.json === '-') refuse('--markdown cannot be used with --json -')
  return {
    show: values.help ? 'help' : values.list ? 'list' : undefined,
    isServer,
    table,
    peers,
    hasPrevious: !values['no-previous'],
    releases: values.release?.map(commitOf) ?? [],
    customSides: customSidesOf(values),
    ceph,
    sepiola: { args: values['sepiola-arg'] ?? [], env: Object.fromEntries(pairs(values, 'sepiola-env', 'NAME=VALUE')) },
    rows,
    wanted: wantedRows(rows, values, peers.length > 0),
    skipped: skippedBySide(rows, values),
    countsCalls: !values['no-calls'],
    rounds: wholeNumber(values, 'rounds', 3),
    longRounds: wholeNumber(values, 'rounds', 1),
    seconds: wholeNumber(values, 'seconds', SECONDS[table]),
    keys: wholeNumber(values, 'keys', isServer ? 5000 : 2000, KEYS_MIN),
    largeKeys: wholeNumber(values, 'large-keys', LARGE_KEYS, LARGE_KEYS_MIN),
    warmUpSeconds: wholeNumber(values, 'warm-up', 20, 0),
    waits: !values['no-wait'],
    // A cluster that the benchmark started is removed anyway.
    keepSmall: !isServer && (ceph === undefined || values['keep-small'] === true),
    isMarkdown: values.markdown ?? false,
    json: values.json,
    record: values.record ?? false,
  }
}
