// The gateway of a server. It keeps its port whatever the state of the cluster: it repeats a start that has failed, answers 503 with the
// cause meanwhile, and reports when it is not ready and when it is ready again. A further thread reports nothing, and has started
// only when it is ready.
import { isInterruption, type Logger, logFailure, processLog, SERVICE_FAILED, SepiolaError } from '../../src/base/mod.ts'
import { everyUnlessResting, type TimerHandle, type Timers } from '../../src/env/mod.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { obstacleOfPools, type Rados } from '../../src/librados/mod.ts'
import type { OSDMap } from '../../src/maps/mod.ts'
import { threads } from '../../src/rgw/common/threads/mod.ts'
import type { Front, Rgw } from '../../src/rgw/mod.ts'
import { isOfGateway } from './availability.ts'
import type { RunningDaemon } from './running-daemon.ts'
import { readNotice } from './server-notice.ts'

export interface ServerGatewayHost {
  readonly dir: string
  readonly timers: Timers
  readonly isResting?: (() => boolean) | undefined
  readonly log: Logger
  readonly front: Front
  readonly notice: SharedArrayBuffer
  /** The name of the gateway's key. */
  readonly entity: string
  /** Cancels the start. */
  readonly givenUp: AbortSignal | undefined
  /** Starts a gateway behind the front. */
  start(onConnected: (rados: Rados) => void): Promise<RunningDaemon>
}

const CHECK_MS = 500
const RETRY_MS = 1000
/** A cause is reported after this many checks. Every start passes through a state in which the OSD is down. */
const SETTLED_CHECKS = 4
const NO_MONITOR = 'no monitor responds'
const BLOCKLISTED = "the gateway is on the blocklist; run 'sepiola osd blocklist clear'"

function causeOfFailure(error: Error): string {
  const code = error instanceof SepiolaError ? error.code : undefined
  if (code === 'ESHUTDOWN') return BLOCKLISTED
  const advice =
    code === 'ENOSPC' || code === 'EDQUOT'
      ? "; 'sepiola health detail' names the full OSD or pool, and 'sepiola osd set-full-ratio' or 'sepiola osd pool set-quota' raises its limit"
      : ''
  return `the gateway cannot start: ${error.message}${advice}`
}

function obstacleIn(map: OSDMap): string | undefined {
  const obstacle = obstacleOfPools(map, [...map.pools.values()].filter(isOfGateway))
  // A new server's OSD enters the map only when it boots.
  return obstacle !== undefined && map.maxOsd === 0 ? 'the first OSD is down' : obstacle
}

export class ServerGateway implements RunningDaemon {
  readonly #host: ServerGatewayHost
  readonly #started = Promise.withResolvers<void>()
  readonly #checks: TimerHandle
  #daemon: RunningDaemon | undefined
  #rados: Rados | undefined
  #s3Faults: Parameters<Rgw['setFaults']> | undefined
  /** Why the last start failed. */
  #failure: string | undefined
  /** Ends the current connection. */
  #giveUp: ((cause: string) => void) | undefined
  #obstacle: { readonly map: OSDMap; readonly text: string | undefined } | undefined
  #failedChecks = 0
  #reported: string | undefined
  #isStopped = false

  private constructor(host: ServerGatewayHost) {
    this.#host = host
    this.#checks = everyUnlessResting(host, CHECK_MS, () => this.#check())
    host.front.isKept = true
    void this.#run()
  }
  /** Resolves when the gateway is ready, or knows why it is not. @throws SepiolaError EEXIST if the root key or the encryption key is unusable. */
  static async start(host: ServerGatewayHost): Promise<ServerGateway> {
    const gateway = new ServerGateway(host)
    const cancel = (): void => gateway.#started.reject(host.givenUp?.reason)
    if (host.givenUp?.aborted) cancel()
    host.givenUp?.addEventListener('abort', cancel)
    try {
      await gateway.#started.promise
      return gateway
    } catch (error) {
      await gateway.abandon()
      throw error
    } finally {
      host.givenUp?.removeEventListener('abort', cancel)
    }
  }

  get inside(): RunningDaemon['inside'] {
    return this.#daemon?.inside ?? {}
  }
  useKey(): void {
    this.#daemon?.useKey?.()
  }
  setS3Faults(...faults: Parameters<Rgw['setFaults']>): void {
    this.#s3Faults = faults
    this.#daemon?.setS3Faults?.(...faults)
  }
  stop(): Promise<void> {
    this.#end()
    return this.#daemon?.stop() ?? this.#host.front.stop(0)
  }
  abandon(): Promise<void> {
    this.#end()
    return this.#daemon?.abandon?.() ?? this.#host.front.stop(0)
  }
  #end(): void {
    this.#isStopped = true
    this.#checks.cancel()
    this.#host.front.isKept = false
  }

  async #run(): Promise<void> {
    const { front, timers } = this.#host
    while (!this.#isStopped) {
      this.#failure = await this.#serve().catch((error: Error) => {
        // No command repairs this: the server has to be started with another key.
        if (error instanceof SepiolaError && error.code === 'EEXIST') this.#started.reject(error)
        return causeOfFailure(error)
      })
      if (this.#isStopped) return
      front.gate.detach(this.#cause() ?? this.#failure)
      await this.#disconnect()
      await new Promise<void>((resolve) => timers.after(RETRY_MS, resolve))
    }
  }

  /** Starts a gateway. @returns why its connection has to be replaced. */
  async #serve(): Promise<string> {
    const keyProblem = this.#keyProblem()
    if (keyProblem) return keyProblem
    const daemon = await this.#host.start((rados) => void (this.#rados = rados))
    this.#daemon = daemon
    this.#failure = undefined
    if (this.#s3Faults) daemon.setS3Faults?.(...this.#s3Faults)
    if (threads.isFirst) this.#started.resolve()
    await daemon.inside.rgw?.whenReady()
    this.#started.resolve()
    return new Promise((resolve) => (this.#giveUp = resolve))
  }

  #keyProblem(): string | undefined {
    const notice = readNotice(this.#host.notice)
    return notice?.includes(this.#host.entity) ? notice : undefined
  }

  async #disconnect(): Promise<void> {
    const [daemon, rados] = [this.#daemon, this.#rados]
    this.#daemon = this.#rados = this.#giveUp = this.#host.front.backend = undefined
    // A gateway that has started is registered. The monitors must continue to expect it.
    if (daemon && threads.isFirst) rados?.serviceUpdateStatus(SERVICE_FAILED)
    // The operations in flight fail first, so that nothing waits for them.
    await rados?.close()
    await daemon?.stop().catch(logFailure(processLog, 'cannot stop the gateway', isInterruption))
  }

  #cause(): string | undefined {
    const map = this.#rados?.osdMap
    if (map && map !== this.#obstacle?.map) this.#obstacle = { map, text: obstacleIn(map) }
    const seen = this.#failure ?? (map ? this.#obstacle?.text : NO_MONITOR)
    const isReady = this.#daemon?.inside.rgw?.isReady === true
    return seen === undefined && isReady ? undefined : (readNotice(this.#host.notice) ?? seen)
  }

  /** A new connection is a new instance, which a blocklist entry does not cover, and it has the key's current capabilities. */
  #reconnectIfNeeded(): void {
    if (this.#rados?.osdMap.isBlocklisted(this.#rados.addr)) this.#giveUp?.(BLOCKLISTED)
    const keyProblem = this.#keyProblem()
    if (keyProblem) this.#giveUp?.(keyProblem)
  }

  #check(): void {
    const { front, log, dir } = this.#host
    const notice = readNotice(this.#host.notice)
    this.#reconnectIfNeeded()
    const cause = this.#cause()
    front.cause = cause ?? notice
    this.#failedChecks = cause === undefined ? 0 : this.#failedChecks + 1
    if (cause === undefined) {
      if (this.#reported === undefined || !this.#daemon?.inside.rgw?.isReady) return
      this.#reported = undefined
      log.warn({}, 'the server is ready again')
    } else if (this.#failedChecks >= SETTLED_CHECKS) {
      // A daemon that is absent for no known reason is probably starting, so requests wait for it, up to their limit.
      if (cause !== NO_MONITOR && !cause.endsWith(' is down')) front.gate.refuse(cause)
      if (!threads.isFirst) return
      const where = cause.includes("'sepiola ") ? ` (add --dir ${commandWord(dir)})` : ''
      if (cause !== this.#reported) log.warn({}, `the server is not ready: ${cause}${where}`)
      this.#reported = cause
      this.#started.resolve()
    }
  }
}
