// `sepiola up` and `sepiola down`: start and stop a cluster whose daemons run as processes.

import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { assertNotInUseElsewhere, assertRunFilesKept, Restarts, stopDirectory, watchDaemons } from '../../../cluster/internal.ts'
import {
  Cluster,
  type ClusterOptions,
  checkWords,
  faultAdvice,
  hasCluster,
  hasJoined,
  isAmongOthers,
  isBeforeMds,
  processRunner,
  readLayout,
  readTopology,
} from '../../../cluster/mod.ts'
import { isInterruption, logFailure, parseSize, processLog } from '../../base/mod.ts'
import type { DaemonState } from '../../datadir/daemon-state.ts'
import { markSupervised } from '../../datadir/owner-process.ts'
import { isInImage } from '../../datadir/server-folder.ts'
import { type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { assertNotRootToStart } from '../common/owner.ts'
import { dashboardFlags, dashboardOptions } from './dashboard.ts'
import { assertMayHoldToken, inspectMachines } from './machines.ts'
import { printReady } from './ready.ts'
import { upUsage } from './up-help.ts'

/** The flags that `up` and `join` share. */
export const machineFlags = {
  mons: { type: 'string' },
  osds: { type: 'string' },
  disk: { type: 'string', multiple: true },
  mds: { type: 'string' },
  rgw: { type: 'string' },
  host: { type: 'string' },
  machine: { type: 'string' },
  'port-base': { type: 'string' },
  's3-port': { type: 'string' },
  's3-host': { type: 'string' },
  tls: { type: 'boolean' },
  'no-tls': { type: 'boolean' },
  'tls-cert': { type: 'string' },
  'tls-key': { type: 'string' },
  memory: { type: 'string' },
  option: { type: 'string', multiple: true },
  restart: { type: 'boolean' },
  detach: { type: 'boolean' },
} as const
type MachineFlags = ReturnType<typeof parseFlags<typeof machineFlags>>['values']

const flags = {
  ...machineFlags,
  size: { type: 'string' },
  topology: { type: 'string' },
  'token-file': { type: 'string' },
  's3-domain': { type: 'string', multiple: true },
  's3-region': { type: 'string' },
  setup: { type: 'string' },
  's3-url': { type: 'string' },
  'trusted-proxies': { type: 'string', multiple: true },
  's3-tls': { type: 'boolean' },
  'no-s3-tls': { type: 'boolean' },
  's3-tls-cert': { type: 'string' },
  's3-tls-key': { type: 'string' },
  's3-tls-ca': { type: 'string' },
  's3-anonymous': { type: 'string' },
  'no-s3-anonymous': { type: 'boolean' },
  's3-any-credentials': { type: 'string' },
  's3-user': { type: 'string', multiple: true },
  bucket: { type: 'string', multiple: true },
  'access-key': { type: 'string' },
  'secret-key': { type: 'string' },
  store: { type: 'string' },
  'ceph-protocol': { type: 'boolean' },
  'no-ceph-protocol': { type: 'boolean' },
  ...dashboardFlags,
  'no-dashboard': { type: 'boolean' },
} as const

/** Supplies the values of --s3-anonymous and --s3-any-credentials when they have none. */
export const withBareValues = (argv: readonly string[]): string[] =>
  argv.map((arg, n) => {
    if (arg === '--s3-any-credentials') return `${arg}=on`
    return arg === '--s3-anonymous' && (argv[n + 1] ?? '-').startsWith('-') ? `${arg}=*` : arg
  })

/** Parses the value of --s3-any-credentials. A container has no use for loopback, so there 'on' means 'everywhere'. @throws UsageError. */
export function anyCredentialsChoice(
  given: { readonly name: string; readonly value: string | undefined } | undefined,
  environment: NodeJS.ProcessEnv,
): ClusterOptions['s3AnyCredentials'] {
  if (given?.value === undefined) return undefined
  const { name, value } = given
  if (value === 'on') return isInImage(environment) ? 'everywhere' : true
  if (value === 'off') return false
  if (value === 'everywhere') return value
  throw new UsageError(`invalid value '${value}' for ${name}: expected on, off or everywhere`)
}

export async function runUp(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const usage = `${upUsage}; 'sepiola help up' lists the options`
  const { values } = parseFlags(withBareValues(argv), flags, { min: 0, max: 0, usage })
  const { store } = values
  if (store !== undefined && store !== 'block' && store !== 'memory')
    throw new UsageError(`invalid value '${store}' for --store: expected block or memory`)
  if (values.topology !== undefined && values.osds !== undefined)
    throw new UsageError('--osds cannot be used with --topology, which defines the OSDs')
  if ((values['access-key'] === undefined) !== (values['secret-key'] === undefined))
    throw new UsageError('--access-key and --secret-key must be used together')
  const dashboard = dashboardOptions(values)
  if (dashboard && values['no-dashboard']) throw new UsageError('--no-dashboard cannot be used with other dashboard options')
  const dir = resolve(globals.dir)
  const isJoined = hasCluster(dir) && hasJoined(readLayout(dir))
  const given: ClusterOptions = {
    ...machineOptions(values, isJoined ? 0 : 1),
    size: values.size === undefined ? undefined : wholeNumber('--size', values.size, 0, 1, 10),
    topology: values.topology === undefined ? undefined : readTopology(values.topology),
    store,
    accessKey: values['access-key'],
    secretKey: values['secret-key'],
    ...s3Options(values),
    setup: values.setup ?? ((!isJoined && process.env['SEPIOLA_SETUP_FILE']) || undefined),
    s3Url: values['s3-url'],
    trustedProxies: listOf(values['trusted-proxies'] ?? (isJoined ? undefined : process.env['SEPIOLA_TRUSTED_PROXIES']?.split(/[\s;]/))),
    dashboard: dashboard ?? !(values['no-dashboard'] || isJoined),
    cephProtocol: toggleFlag(values, 'ceph-protocol'),
    tls: tlsChoice(values, globals.tlsCa),
  }
  await checkUsage(given)
  if (Object.keys(process.env).some((name) => /^(?:MINIO|SEPIOLA)_IDENTITY_OPENID_/.test(name)))
    io.err("warning: only 'sepiola server' reads the IDENTITY_OPENID variables; this cluster keeps its saved settings for single sign-on")
  const start: StartFunction = (more) => Cluster.start({ ...withDefaults(dir, given), mode: 'processes', ...more })
  return serve(start, { ...values, invites: values.host !== undefined && !isJoined, tokenFile: values['token-file'] }, globals, io)
}

/** @param least the minimum number of monitors and of OSDs. @throws UsageError. */
export function machineOptions(values: MachineFlags, least: 0 | 1): ClusterOptions {
  if (values.detach && values.restart) throw new UsageError('--restart cannot be used with --detach')
  const options: Record<string, string> = {}
  for (const pair of values.option ?? []) {
    const at = pair.indexOf('=')
    if (at < 1) throw new UsageError(`invalid value '${pair}' for --option: expected NAME=VALUE`)
    options[pair.slice(0, at)] = pair.slice(at + 1)
  }
  const number = (name: 'mons' | 'osds' | 'mds' | 'rgw' | 'port-base' | 's3-port', min: number, max: number): number | undefined =>
    values[name] === undefined ? undefined : wholeNumber(`--${name}`, values[name], 0, min, max)
  return {
    mons: number('mons', least, least === 0 ? 16 : 25),
    osds: number('osds', least, 100),
    disks: values.disk,
    mds: number('mds', 0, 16),
    rgw: number('rgw', 0, 16),
    host: values.host,
    machine: values.machine ?? (values.host === undefined ? undefined : true),
    portBase: number('port-base', 0, 65_000),
    s3Port: number('s3-port', 0, 65_535),
    s3Host: values['s3-host'],
    memoryBytes: values.memory === undefined ? undefined : memoryLimit('--memory', values.memory),
    options,
  }
}

/** Parses a size, or 'none' as Infinity. @throws UsageError. */
export const memoryLimit = (name: string, text: string): number =>
  text === 'none' ? Number.POSITIVE_INFINITY : parseSize(name, text, 'B', Math.floor)

/** Runs a check and rethrows its error as a UsageError. */
export async function asUsage(check: () => unknown): Promise<void> {
  try {
    await check()
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}
/** Rejects values that are invalid regardless of the machine and its files. @throws UsageError. */
export const checkUsage = (given: ClusterOptions): Promise<void> => asUsage(() => checkWords(given))

type StartFunction = (more: Pick<ClusterOptions, 'onProgress' | 'onWarning' | 'signal'> & { readonly dir: string }) => Promise<Cluster>
interface ServeOptions extends Pick<MachineFlags, 'detach' | 'restart'> {
  /** Whether to print the command that joins another machine. */
  readonly invites?: boolean
  readonly tokenFile?: string | undefined
}

/** Starts the daemons and prints their endpoints. Without --detach, it then supervises them until it is interrupted. */
export async function serve(start: StartFunction, values: ServeOptions, globals: Globals, io: CliIo): Promise<number> {
  const dir = resolve(globals.dir)
  assertNotRootToStart(dir)
  if (values.tokenFile !== undefined) assertMayHoldToken(values.tokenFile)
  reportFaults(dir, io)
  const progress = progressLine(io)
  const warnings: string[] = []
  const onWarning = (text: string): void => void warnings.push(text)
  const cluster = await start({ dir, onProgress: progress.show, onWarning, signal: io.signal }).finally(progress.clear)
  if (values.restart) markSupervised(dir)
  const { invitation, notes } = await inspectMachines(cluster, values.invites === true, values.tokenFile)
  printReady(cluster, invitation, globals, io)
  for (const note of [...cluster.notes, ...notes]) io.err(`note: ${note}`)
  for (const warning of warnings) io.err(warning)
  if (values.detach) {
    await cluster.disconnect()
    return 0
  }
  io.err(`running; press Ctrl-C to stop ${isAmongOthers(dir, cluster.layout) ? "this machine's daemons" : 'the cluster'}`)
  await runUntilSignal(cluster, io, values.restart === true)
  return 0
}

/** Reports injected faults. They persist across restarts and can delay `up` by a minute. */
function reportFaults(dir: string, io: CliIo): void {
  const runner = processRunner(dir, () => readLayout(dir))
  for (const line of faultAdvice(dir, runner)) io.err(`note: ${line}`)
}

/** Applies the defaults to a new cluster. An existing cluster keeps its saved settings unless a flag overrides them. */
function withDefaults(dir: string, given: ClusterOptions): ClusterOptions {
  if (hasCluster(dir)) return { ...given, mds: given.mds ?? (isBeforeMds(dir) ? 1 : undefined) }
  return { ...given, mds: given.mds ?? 1, portBase: given.portBase ?? 6789, s3Port: given.s3Port ?? 9000 }
}

function tlsChoice(values: MachineFlags, ca: string | undefined): ClusterOptions['tls'] {
  const { 'tls-cert': cert, 'tls-key': key } = values
  const isTls = toggleFlag(values, 'tls')
  if (cert === undefined && key === undefined && ca === undefined) return isTls
  if (isTls === false) throw new UsageError('--no-tls cannot be used with --tls-cert, --tls-key or --tls-ca')
  if (cert === undefined || key === undefined || ca === undefined)
    throw new UsageError('--tls-cert, --tls-key and --tls-ca must be used together')
  return { cert, key, ca }
}

interface S3Flags {
  's3-domain'?: string[]
  's3-region'?: string
  's3-tls'?: boolean
  'no-s3-tls'?: boolean
  's3-tls-cert'?: string
  's3-tls-key'?: string
  's3-tls-ca'?: string
  's3-anonymous'?: string
  'no-s3-anonymous'?: boolean
  's3-any-credentials'?: string
  's3-user'?: string[]
  bucket?: string[]
}
/** Flattens comma-separated values and repeated flags. An empty string yields an empty list. */
const listOf = (values: readonly string[] | undefined): string[] | undefined =>
  values?.flatMap((value) => value.split(',')).filter((value) => value !== '')

/** Returns true for --FLAG, false for --no-FLAG and undefined for neither. @throws UsageError if both are given. */
export function toggleFlag<F extends string>(values: NoInfer<{ [K in F | `no-${F}`]?: string | boolean }>, flag: F): boolean | undefined {
  if (values[flag] && values[`no-${flag}`]) throw new UsageError(`--${flag} cannot be used with --no-${flag}`)
  return values[flag] === undefined && !values[`no-${flag}`] ? undefined : Boolean(values[flag])
}

/** @throws UsageError. */
export function s3Options(values: S3Flags): Partial<ClusterOptions> {
  const { 's3-tls-cert': cert, 's3-tls-key': key, 's3-tls-ca': ca, 's3-anonymous': open = '' } = values
  const isTls = toggleFlag(values, 's3-tls')
  const hasFiles = cert !== undefined || key !== undefined || ca !== undefined
  if (hasFiles && (cert === undefined || key === undefined)) throw new UsageError('--s3-tls-cert and --s3-tls-key must be used together')
  if (hasFiles && isTls === false) throw new UsageError('--no-s3-tls cannot be used with --s3-tls-cert, --s3-tls-key or --s3-tls-ca')
  return {
    s3Region: values['s3-region'],
    s3Domains: listOf(values['s3-domain']),
    s3Tls: cert !== undefined && key !== undefined ? { cert, key, ca } : isTls,
    s3Anonymous: toggleFlag(values, 's3-anonymous') && (open === '*' || listOf([open])),
    s3AnyCredentials: anyCredentialsChoice({ name: '--s3-any-credentials', value: values['s3-any-credentials'] }, process.env),
    buckets: listOf(values.bucket),
    users: values['s3-user']?.map((text) => {
      const [uid = '', accessKey, ...secret] = text.split(',')
      if (accessKey !== undefined && secret.length === 0)
        throw new UsageError(`invalid value '${text}' for --s3-user: expected UID or UID,ACCESS,SECRET`)
      return { uid, accessKey, secretKey: accessKey === undefined ? undefined : secret.join(',') }
    }),
  }
}

export function progressLine(io: CliIo): { show(text: string): void; clear(): void } {
  let last = ''
  return {
    show(text): void {
      if (!io.interactive || text === last) return
      last = text
      io.progress(text)
    },
    clear(): void {
      if (io.interactive) io.progress('')
    },
  }
}

/** A container ends with `up`, which would kill the `down` that has waited for it there. */
const DOWN_EXITS_MS = 1000

/**
 * Runs in the foreground until Ctrl-C, SIGTERM or the loss of the terminal. Reports daemons that exit, and restarts them if `restart` is
 * set.
 */
async function runUntilSignal(cluster: Cluster, io: CliIo, restart: boolean): Promise<void> {
  const onChange = async ({ name, state, ended }: DaemonState): Promise<void> => {
    if (state !== 'dead') return io.err(`${name} is ${state}`)
    const what = `${name} ${ended ?? 'has died'}`
    if (!restart) io.err(`${what}; restart it with 'sepiola cluster start ${name}'`)
    cluster.log(what).catch(logFailure(processLog, 'cannot write to the cluster log', isInterruption)) // the cluster log is unavailable without a quorum
  }
  // A daemon may have died between its start and this moment.
  const known = cluster.daemons().filter(({ state }) => state !== 'dead')
  const restarts = restart ? new Restarts({ start: (name) => cluster.start(name), report: (text) => io.err(text) }, []) : undefined
  const areStopped = await watchDaemons(cluster, io.signal, onChange, known, (states) => restarts?.check(states, performance.now()))
  await restarts?.settle()
  if (areStopped) {
    const isThere = hasCluster(cluster.dir)
    io.err(
      isThere
        ? 'all daemons have been stopped'
        : `${cluster.dir} was moved or removed while the cluster was running; its daemons will exit automatically`,
    )
    if (!restart) return
    await cluster.disconnect()
    if (isInImage(process.env)) await sleep(DOWN_EXITS_MS)
    return
  }
  io.err('stopping')
  await cluster.stop()
  reportFaults(cluster.dir, io)
}

export async function runDown(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  parseFlags(argv, {}, { min: 0, max: 0, usage: 'sepiola down [--dir D]' })
  const dir = resolve(globals.dir)
  const layout = readLayout(dir)
  await assertNotInUseElsewhere(dir, layout)
  await assertRunFilesKept(dir, layout)
  const stopped = await stopDirectory(dir, layout)
  io.err(stopped.length > 0 ? `stopped ${stopped.join(', ')}` : 'no daemons were running')
  reportFaults(dir, io)
  return 0
}
