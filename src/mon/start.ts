// Monitor startup. Opens the store, joins the other monitors, and optionally serves the gRPC API.
import { blame, causedBy, OWN_DATA } from '../base/causes.ts'
import type { Certify } from '../base/commands/machine-types.ts'
import { checkOptions, EMPTY_BYTES, type Logger, logFailure, type Options } from '../base/mod.ts'
import { type Endpoint, type Env, Lock, Worker } from '../env/mod.ts'
import { type BackupProgram, BackupRunner } from './backup-runner.ts'
import type { MonPlace } from './core/cluster/mon-addresses.ts'
import { createGrpcServer, type GrpcServer } from './grpc/mod.ts'
import { managerIdentity } from './manager/runner.ts'
import type { ManagerProgram } from './manager/types.ts'
import { MonitorDaemon } from './monitor.ts'
import { type Reply, trustedCaller } from './requests/local-requests.ts'
import { openMonitorStore } from './store/mkfs.ts'
import { discardReplicatedState } from './store/recover.ts'
import { type PostJson, WebhookSender } from './webhook-sender.ts'

const WEBHOOK_POLL_MS = 250

/** The options of `startMonitor`. */
export interface StartMonitorOptions {
  readonly env: Env
  /** The monitor's name in the monmap, such as "a". */
  readonly name: string
  readonly dataDir: string
  /** @internal The cluster to which the store must belong. */
  readonly fsid?: string | undefined
  /** The addresses of this machine's monitors. They override the monmap, which is then updated. A joining monitor must be listed. */
  readonly places?: readonly MonPlace[] | undefined
  readonly options: Options
  readonly log: Logger
  /** Also serve the gRPC API, at the monmap's grpcAddr. */
  readonly grpc?: boolean
  /** The PEM certificate and key for gRPC over TLS. The messenger uses the TLS settings of the Env. */
  readonly tls?: { readonly cert: string | Uint8Array; readonly key: string | Uint8Array } | undefined
  /** Signs the certificates of machines that join. */
  readonly certify?: Certify | undefined
  /** @internal The manager, which runs while this monitor leads. Without it, the commands for subvolumes and RBD tasks are unknown. */
  readonly manager?: ManagerProgram | undefined
  /** @internal Starts the jobs of backup schedules. Without it, this monitor runs none. */
  readonly backups?: BackupProgram | undefined
  /** Calls the health webhook. Without it, this monitor delivers no events. */
  readonly postJson?: PostJson | undefined
  /** @internal Receives all config-key values at startup and after each change, before the change is acknowledged. */
  readonly onConfigKeys?: ((values: ReadonlyMap<string, Uint8Array>) => void) | undefined
  /** @internal Whether the rotation of service secrets pauses while no other process can know them. */
  readonly pausesRotation?: boolean | undefined
  /** Called after the monitor has stopped because of a disk failure, a broken invariant or its removal. The process must then exit. */
  readonly onFatal?: (error: Error) => void
}
/** A running monitor. */
export interface Monitor {
  readonly name: string
  readonly addr: Endpoint
  /** Where the gRPC API is served, if it is. */
  readonly grpcAddr: Endpoint | undefined
  /** The daemon's internal state, for inspection. */
  readonly daemon: Pick<MonitorDaemon, 'role' | 'isReadable' | 'lastCommitted' | 'services'>
  readonly isLeader: boolean
  /** The election epoch. It is odd during an election. */
  readonly electionEpoch: number
  /** The names of the monitors in the quorum. Empty while this monitor is out of quorum and serves no requests. */
  readonly quorum: readonly string[]
  /** Runs a command with full capabilities, as client.admin. */
  command(args: object, data?: Uint8Array): Promise<Reply>
  stop(): Promise<void>
  /**
   * Immediately closes the gRPC server and a call of the webhook, which do not use the Env. Call this when killing the Env of an in-process
   * monitor.
   */
  abandon(): Promise<void>
}

/**
 * Starts a monitor and joins the other monitors. Resolves without waiting for a quorum.
 * @throws SepiolaError ENOENT (no store, or the monitor was removed), EINVAL, EIO (damaged store) or EBUSY (store or port in use).
 */
export async function startMonitor(options: StartMonitorOptions): Promise<Monitor> {
  checkOptions(options, {
    env: 'object',
    name: 'string',
    dataDir: 'string',
    fsid: 'string',
    places: 'array',
    options: 'object',
    log: 'object',
    grpc: 'boolean',
    tls: 'object',
    certify: 'function',
    manager: 'object',
    backups: 'object',
    postJson: 'function',
    onConfigKeys: 'function',
    pausesRotation: 'boolean',
    onFatal: 'function',
  })
  let run: Run
  let isStopped = false
  const restarts = new Lock()
  const copyStoreAgain = async (): Promise<void> => {
    const { env, name, dataDir, log } = options
    log.error({}, `the other monitors contradict the store of mon.${name}, so it discards the store and copies theirs`)
    await run.stop()
    await discardReplicatedState(env, dataDir)
    // The services keep what they have read from the store, so the daemon is replaced as a whole.
    if (!isStopped) run = await startRun(options, onOutvoted)
  }
  const onOutvoted = (): void => {
    void restarts.run(() => (isStopped ? undefined : copyStoreAgain().catch((error) => options.onFatal?.(error))))
  }
  run = await startRun(options, onOutvoted)
  return {
    name: options.name,
    addr: run.daemon.addr,
    get grpcAddr() {
      return run.grpcAddr
    },
    get daemon() {
      return run.daemon
    },
    get isLeader() {
      return run.daemon.isLeader
    },
    get electionEpoch() {
      return run.daemon.electionEpoch
    },
    get quorum() {
      return run.daemon.quorum
    },
    command: (args, data = EMPTY_BYTES) => run.daemon.handleCommand(trustedCaller('client.admin'), args, data),
    async stop(): Promise<void> {
      isStopped = true
      await restarts.idle
      await run.stop()
    },
    abandon(): Promise<void> {
      isStopped = true
      return run.abandon()
    },
  }
}

/** A daemon with its gRPC server, webhook and backup runner. */
interface Run extends Pick<Monitor, 'grpcAddr' | 'stop' | 'abandon'> {
  readonly daemon: MonitorDaemon
}

/** @param onOutvoted called at most once, if `mon scrub` finds that a majority contradicts this monitor's store. */
async function startRun(options: StartMonitorOptions, onOutvoted: () => void): Promise<Run> {
  const { env, name, log } = options
  let daemon: MonitorDaemon | undefined
  let grpc: GrpcServer | undefined
  let stopWebhook: (() => void) | undefined
  let backups: BackupRunner | undefined
  let isStarted = false
  let ended: Error | undefined
  const onFatal = (error: Error): void => {
    log.error({ error: error.message }, `mon.${name} is exiting`)
    stopWebhook?.()
    backups?.abandon()
    void daemon?.stop().catch(logFailure(log, 'cannot stop the monitor after a fatal error'))
    void grpc?.close().catch(logFailure(log, 'cannot close the gRPC server'))
    ended ??= error
    if (isStarted) options.onFatal?.(error)
  }
  const opened = await openMonitorStore(options, (error) => onFatal(causedBy(error, OWN_DATA))).catch(blame(OWN_DATA))
  opened.services.scrub.onOutvoted = () => {
    opened.services.scrub.onOutvoted = () => {}
    onOutvoted()
  }
  opened.services.configKey.onChange = (values) => {
    try {
      options.onConfigKeys?.(values)
    } catch (error) {
      log.error({ error: (error as Error).message }, 'cannot update the copy of the S3 master keys; the next start tries again')
    }
  }
  try {
    opened.services.auth.pausesRotation = options.pausesRotation === true
    daemon = new MonitorDaemon({ env, name, ...opened, manager: options.manager, options: options.options, log, onFatal })
    await daemon.start()
    const at = daemon.grpcAddr
    if (options.grpc && at) grpc = await createGrpcServer({ env, at, handlers: daemon, log, tls: options.tls })
    // A removed monitor may be notified during startup.
    if (ended) throw ended
  } catch (error) {
    await grpc?.close()
    await (daemon ? daemon.stop() : opened.store.close()).catch(logFailure(log, 'cannot close the store after a failed start'))
    throw error
  }
  isStarted = true
  const running = daemon
  if (options.postJson) {
    const sender = new WebhookSender(env, running.services.webhook, options.postJson)
    const hasEvents = (): boolean => running.isLeader && running.services.webhook.due(Number.POSITIVE_INFINITY) !== undefined
    const poller = new Worker(env, () => void (running.isReadable && sender.poll()))
    const poll = (): void => poller.repeat(WEBHOOK_POLL_MS, { hasWork: hasEvents })
    running.onProgress(poll)
    poll()
    stopWebhook = () => {
      void poller.stop()
      sender.abort()
    }
  }
  if (options.backups) {
    const command = (args: object) => running.handleCommand(trustedCaller(`mon.${name}`), args, EMPTY_BYTES)
    const managerKey = managerIdentity(opened.monSecret).key
    const host = { env, log, name, managerKey, service: running.services.backups, isReadable: () => running.isReadable, command }
    backups = new BackupRunner(host, options.backups)
    running.onProgress(() => backups?.wake())
  }
  return {
    daemon: running,
    grpcAddr: grpc?.endpoint,
    async stop(): Promise<void> {
      stopWebhook?.()
      await backups?.stop()
      await grpc?.close()
      await running.stop()
    },
    async abandon(): Promise<void> {
      stopWebhook?.()
      backups?.abandon()
      await grpc?.close()
    },
  }
}
