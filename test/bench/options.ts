// The options of `npm run bench`.
import { parseArgs } from 'node:util'
import { clusterRows, MEMORY_UNDER_LOAD, type Row, serverRows } from './rows.ts'
import type { RunningCeph } from './sides/running-ceph.ts'
import type { PeerName, SepiolaExtras } from './sides/side.ts'
import { UsageError } from './usage-error.ts'

export const HELP = `npm run bench -- [--server] [--peer NAMES] [--only SCENARIO]... [options]

Starts Sepiola and its peers on loopback, in the system's temporary folder. It warms them up, measures them in turn, and prints the median
and the range of each figure. Progress is written to standard error. A figure that was not measured stays empty. The exit status is 1 if a
load failed. docs/reference/performance.md describes the method.

What is compared:
  (default)          the cluster of 'sepiola up', with three OSDs and three replicas
  --server           'sepiola server', with one copy; only S3 is measured
  --peer ceph        also start Ceph 20, with three OSDs and three replicas (.ci/install-ceph-20 installs it)
  --peer minio,garage,seaweedfs
                     also start some or all of these servers, with one copy; implies --server (.ci/install-clients --bench installs them)
  --sepiola-arg=ARGUMENT
                     add an argument to 'sepiola up' or 'sepiola server'; repeatable
  --sepiola-env NAME=VALUE
                     set a variable for that command; repeatable. Neither flag applies to the rows for Sepiola alone

What is measured:
  --list             list the scenarios and their targets
  --only SCENARIO    run the scenarios with this name or prefix, such as s3-4k; repeatable. Memory under load refers to the selected
                     loads, or to the default loads if none is selected
  --skip SCENARIO    omit the scenarios with this name or prefix; repeatable. '--skip memory-later' saves two minutes
  --rounds N         the number of measurements per scenario (default: 3)
  --seconds N        the duration of each timed load (default: 3 for servers, 2 for clusters)
  --keys N           the number of 4 KiB objects that an S3 round writes, reads and deletes (default: 5000 for servers, 2000 for clusters)
  --warm-up N        the seconds of load on each kind of daemon before measuring, and a quarter of that for peers (default: 20)
  --no-wait          do not wait for a quiet machine, and do not repeat a measurement that other programs disturbed

Output:
  --markdown         print the table as the manual shows it, without targets and CPU times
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

export interface Options {
  readonly show: 'help' | 'list' | undefined
  /** Whether single servers are compared, and not clusters. */
  readonly isServer: boolean
  readonly peers: readonly PeerName[]
  readonly ceph: RunningCeph | undefined
  readonly sepiola: SepiolaExtras
  /** All rows of this comparison. */
  readonly rows: readonly Row[]
  /** Names of rows. */
  readonly wanted: ReadonlySet<string>
  readonly rounds: number
  readonly seconds: number
  readonly keys: number
  readonly warmUpSeconds: number
  readonly waits: boolean
  readonly keepSmall: boolean
  readonly isMarkdown: boolean
  /** A file, or - for standard output. */
  readonly json: string | undefined
  readonly record: boolean
}

const PEERS: readonly PeerName[] = ['ceph', 'minio', 'garage', 'seaweedfs']
/** A listing needs a full page. */
const KEYS_MIN = 1000

function refuse(text: string): never {
  throw new UsageError(text)
}

function parse(args: string[]) {
  const [flag, text, texts] = [{ type: 'boolean' }, { type: 'string' }, { type: 'string', multiple: true }] as const
  const options = {
    ...{ help: { ...flag, short: 'h' }, list: flag, server: flag, peer: texts, 'sepiola-arg': texts, 'sepiola-env': texts },
    ...{ only: texts, skip: texts, rounds: text, seconds: text, keys: text, 'warm-up': text, 'no-wait': flag },
    ...{ markdown: flag, json: text, record: flag, 'peer-conf': text, 'peer-pids': text, 'peer-s3': text, 'keep-small': flag },
  }
  try {
    return parseArgs({ args, options }).values
  } catch (error) {
    return refuse(`${(error as Error).message}\n--help lists the options`)
  }
}
type Values = ReturnType<typeof parse>

function wholeNumber(values: Values, flag: 'rounds' | 'seconds' | 'keys' | 'warm-up', fallback: number, least = 1): number {
  const n = Number(values[flag] ?? fallback)
  return Number.isSafeInteger(n) && n >= least ? n : refuse(`invalid --${flag} ${values[flag]}: expected a whole number, ${least} or more`)
}

/** An exact name selects one scenario. Any other text selects the scenarios that begin with it. */
function select(rows: readonly Row[], parts: readonly string[]): Row[] {
  return parts.flatMap((part) => {
    const exact = rows.filter(({ name }) => name === part)
    const some = exact.length > 0 ? exact : rows.filter(({ name }) => name.startsWith(`${part}-`))
    return some.length > 0 ? some : refuse(`there is no scenario '${part}'; --list names them`)
  })
}

function wantedRows(rows: readonly Row[], { only, skip = [] }: Values, hasPeer: boolean): Set<string> {
  const skipped = select(rows, skip)
  const kept = (some: readonly Row[]): Row[] => some.filter((row) => !skipped.includes(row))
  // Without a peer, Ceph's programs may not be installed.
  const defaults = kept(rows.filter(({ name, isOptional }) => !isOptional && (hasPeer || !name.startsWith('stock-'))))
  const chosen = only ? kept(select(rows, only)) : defaults
  const isLoad = ({ name }: Row): boolean => /^(rados|stock|rbd|s3|cephfs)-/.test(name)
  if (chosen.some(({ name }) => MEMORY_UNDER_LOAD.includes(name)) && !chosen.some(isLoad)) {
    if (!defaults.some(isLoad)) refuse('memory under load cannot be measured, because --skip omits every load')
    chosen.push(...defaults.filter(isLoad))
  }
  return chosen.length > 0 ? new Set(chosen.map(({ name }) => name)) : refuse('--skip omits every selected scenario')
}

function peersOf(values: Values): PeerName[] {
  const names = values.peer?.flatMap((list) => list.split(',')) ?? []
  for (const name of names) if (!PEERS.some((peer) => peer === name)) refuse(`invalid --peer ${name}: expected ${PEERS.join(', ')}`)
  const peers = PEERS.filter((peer) => names.includes(peer))
  if (peers.includes('ceph') && (peers.length > 1 || values.server)) refuse('--peer ceph cannot be used with --server or with another peer')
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

function variable(text: string): [name: string, value: string] {
  const at = text.indexOf('=')
  return at > 0 ? [text.slice(0, at), text.slice(at + 1)] : refuse(`invalid --sepiola-env ${text}: expected NAME=VALUE`)
}

/** @throws UsageError */
export function readOptions(args: string[]): Options {
  const values = parse(args)
  const peers = peersOf(values)
  const ceph = runningCephOf(values, peers)
  const isServer = values.server === true || peers.some((peer) => peer !== 'ceph')
  const rows = isServer ? serverRows : clusterRows
  if (values.markdown && values.json === '-') refuse('--markdown cannot be used with --json -')
  return {
    show: values.help ? 'help' : values.list ? 'list' : undefined,
    isServer,
    peers,
    ceph,
    sepiola: { args: values['sepiola-arg'] ?? [], env: Object.fromEntries(values['sepiola-env']?.map(variable) ?? []) },
    rows,
    wanted: wantedRows(rows, values, peers.length > 0),
    rounds: wholeNumber(values, 'rounds', 3),
    seconds: wholeNumber(values, 'seconds', isServer ? 3 : 2),
    keys: wholeNumber(values, 'keys', isServer ? 5000 : 2000, KEYS_MIN),
    warmUpSeconds: wholeNumber(values, 'warm-up', 20, 0),
    waits: !values['no-wait'],
    // A cluster that the benchmark started is removed anyway.
    keepSmall: !isServer && (ceph === undefined || values['keep-small'] === true),
    isMarkdown: values.markdown ?? false,
    json: values.json,
    record: values.record ?? false,
  }
}
