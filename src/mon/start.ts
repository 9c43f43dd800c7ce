// Starts a monitor: opens its store, joins the others, and serves the gRPC API where that is wanted.
import type { EntityName, Logger, Options } from '../base/mod.ts'
import { checkOptions, EMPTY_BYTES } from '../base/mod.ts'
import type { Endpoint, Env } from '../env/mod.ts'
import type { MonPlace } from './core/cluster/mon-addresses.ts'
import type { Certify } from './core/machines/types.ts'
import { createGrpcServer, type GrpcServer } from './grpc/mod.ts'
import { MonitorDaemon } from './monitor.ts'
import type { Reply } from './requests/local-requests.ts'
import { openMonitorStore } from './store/mkfs.ts'

export interface StartMonitorOptions {
  readonly env: Env
  /** Its id in the monmap, "a". */
  readonly name: string
  readonly dataDir: string
  /** Where the monitors of this machine listen, if the map does not say so: the map follows. One that joins needs its own. */
  readonly places?: readonly MonPlace[] | undefined
  readonly options: Options
  readonly log: Logger
  /** Also serve the gRPC API, at the monmap's grpcAddr. */
  readonly grpc?: boolean
  /** gRPC over TLS, PEM. The messenger's is the Env's. */
  readonly tls?: { readonly cert: string | Uint8Array; readonly key: string | Uint8Array } | undefined
  /** Signs the certificates of machines that join. */
  readonly certify?: Certify | undefined
  /** The monitor cannot go on (its disk failed, an invariant broke, it has been removed) and has stopped: its process must end. */
  readonly onFatal?: (error: Error) => void
}
export interface Monitor {
  readonly name: string
  readonly addr: Endpoint
  /** Where the gRPC API is served, if it is. */
  readonly grpcAddr: Endpoint | undefined
  /** For inspection. */
  readonly daemon: Pick<MonitorDaemon, 'role' | 'isReadable' | 'lastCommitted' | 'services'>
  readonly isLeader: boolean
  /** Odd while an election runs. */
  readonly electionEpoch: number
  /** Names of the monitors in quorum with this one; none: it answers nobody. */
  readonly quorum: readonly string[]
  /** A command with all capabilities, as if from client.admin. */
  command(args: object, data?: Uint8Array): Promise<Reply>
  stop(): Promise<void>
  /** Lets go at once of what does not go through the Env, the gRPC server: for whoever kills the Env of a daemon in its own process. */
  abandon(): Promise<void>
}

/** Listens and joins the others; resolves before there is a quorum. @throws SepiolaError ENOENT, EINVAL, EIO, EBUSY (store or port in use). */
export async function startMonitor(options: StartMonitorOptions): Promise<Monitor> {
  checkOptions(options, {
    env: 'object',
    name: 'string',
    dataDir: 'string',
    places: 'array',
    options: 'object',
    log: 'object',
    grpc: 'boolean',
    tls: 'object',
    certify: 'function',
    onFatal: 'function',
  })
  const { env, name, log } = options
  let daemon: MonitorDaemon | undefined
  let grpc: GrpcServer | undefined
  let isStarted = false
  let ended: Error | undefined
  const onFatal = (error: Error): void => {
    log.error({ error: error.message }, `mon.${name} ends`)
    void daemon?.stop().catch(() => {})
    void grpc?.close().catch(() => {})
    ended ??= error
    if (isStarted) options.onFatal?.(error)
  }
  const opened = await openMonitorStore(options, onFatal)
  try {
    daemon = new MonitorDaemon({ env, name, ...opened, options: options.options, log, onFatal })
    await daemon.start()
    const at = daemon.grpcAddr
    if (options.grpc && at) grpc = await createGrpcServer({ env, at, handlers: daemon, log, tls: options.tls })
    // One that has been removed may hear of it at once.
    if (ended) throw ended
  } catch (error) {
    await grpc?.close()
    await (daemon ? daemon.stop() : opened.store.close()).catch(() => {})
    throw error
  }
  isStarted = true
  const running = daemon
  return {
    name,
    addr: running.addr,
    grpcAddr: grpc?.endpoint,
    daemon: running,
    get isLeader() {
      return running.isLeader
    },
    get electionEpoch() {
      return running.electionEpoch
    },
    get quorum() {
      return running.quorum
    },
    command: (args, data = EMPTY_BYTES) => running.handleCommand('client.admin' as EntityName, { mon: 'allow *' }, args, data),
    async stop(): Promise<void> {
      await grpc?.close()
      await running.stop()
    },
    abandon: async () => grpc?.close(),
  }
}
