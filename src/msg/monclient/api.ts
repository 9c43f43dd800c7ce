// MonClientApi: the interface of MonClient that OSDs, librados and tools use. The implementation is in monclient.ts.
import type { MessageBody, MessageName, pb } from '../../../proto/mod.ts'
import type { EntityName, Logger, Options } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import type { AuthClient, AuthServer, Message } from '../types.ts'

/** The options of `MonClient`. */
export interface MonClientOptions {
  env: Env
  monHosts: readonly Endpoint[]
  name: EntityName
  secret: Uint8Array
  options: Options
  log: Logger
  /** Identifies this process instance. Random by default. Pass the daemon's own nonce, so that the monitors see a single instance. */
  nonce?: number
  /** The services to hold tickets for. Defaults to ['osd']. */
  services?: readonly string[]
  onOsdMaps?: (maps: MessageBody<'OsdMaps'>) => void
  onMonMap?: (map: NonNullable<MessageBody<'MonMaps'>['map']>) => void
  onConfig?: (update: MessageBody<'ConfigUpdate'>) => void
  /** Called with each FSMap. Requires a subscription to 'fsmap'. */
  onFsMap?: (map: NonNullable<MessageBody<'FsMaps'>['map']>) => void
  /**
   * Set this if the client continuously sends messages that get prompt replies (beacons). A silent monitor is then detected within two
   * seconds instead of five.
   */
  isChatty?: boolean
  /** Called with every other message from a monitor (PgStatsAck, ClusterLogAck, ...). */
  onMessage?: (message: Message) => void
  /**
   * Called when the cluster has been restored from a snapshot. Maps are then sent again, with epochs that the client may have seen before.
   */
  onRestored?: () => void
  /** @internal Decides whether to use a monitor, given the cluster's last recovery from one monitor. A refused monitor is asked again. */
  acceptsRecovery?: (recovery: pb.MonRecovery.$Properties | undefined) => boolean
  /** Called after each connection to a monitor, once subscriptions, kept reports and pending requests have been resent. */
  onConnected?: (monitor: EntityName) => void
}

/** The result of a monitor command: `rc` is 0 or a negative errno, `outs` is the status message, and `out` is the output. */
export interface CommandReply {
  readonly rc: number
  readonly outs: string
  readonly out: Uint8Array
}

/**
 * A daemon's or client's connection to the monitors. It finds a monitor in quorum, and fails over to another if that monitor stops
 * responding. It is also the AuthClient of the messenger that connects to OSDs, and an OSD's AuthServer.
 */
export interface MonClientApi extends AuthClient, AuthServer {
  readonly name: EntityName
  /** The id assigned by the monitors, or 0 before the first connection. */
  readonly globalId: number
  /** The monitor addresses from the newest monmap, plus the initial addresses. */
  readonly monHosts: readonly Endpoint[]
  /** The monitor in use. */
  readonly monitor: EntityName | undefined
  onOsdMaps: ((maps: MessageBody<'OsdMaps'>) => void) | undefined
  onMonMap: ((map: NonNullable<MessageBody<'MonMaps'>['map']>) => void) | undefined
  onConfig: ((update: MessageBody<'ConfigUpdate'>) => void) | undefined
  onMessage: ((message: Message) => void) | undefined
  /**
   * Resolves once a monitor in quorum has authenticated this client and issued tickets. Retries until the signal aborts or `timeoutMs`
   * elapses. There is no timeout by default.
   * @throws SepiolaError EACCES if the key is rejected, ETIMEDOUT.
   */
  start(options?: { signal?: AbortSignal; timeoutMs?: number }): Promise<void>
  /**
   * Subscribes to a topic from version `start` (0 means only the newest). The subscription resumes after a reconnect. Calling this again
   * changes the start version.
   */
  subscribe(what: string, start: number, onetime?: boolean): void
  unsubscribe(what: string): void
  /**
   * Records a received version, so that the subscription resumes after it. MonClient does this itself for osdmap, monmap, fsmap and config.
   */
  gotVersion(what: string, version: number): void
  /**
   * Runs a monitor command. After a failover it is resent with the same tid. Rejects with the signal's reason if the signal aborts.
   * @throws SepiolaError ETIMEDOUT, ESHUTDOWN.
   */
  command(
    args: Readonly<Record<string, unknown>>,
    data?: Uint8Array,
    options?: { signal?: AbortSignal; timeoutMs?: number },
  ): Promise<CommandReply>
  getVersion(what: string, options?: { signal?: AbortSignal; timeoutMs?: number }): Promise<{ version: number; oldest: number }>
  /**
   * Sends a report to the monitors. While disconnected, reports wait in a bounded queue. With `keep`, the newest report in that slot is
   * resent after each reconnect until `forget(slot)` is called.
   */
  send<N extends MessageName>(type: N, body: MessageBody<N> | object, options?: { keep?: string }): void
  forget(slot: string): void
  /**
   * Checks the current monitor immediately, and fails over if it does not respond within 700 ms. Call this when a monitor is needed
   * urgently.
   */
  doubt(): void
  useSecret(secret: Uint8Array): void
  stop(): Promise<void>
}
