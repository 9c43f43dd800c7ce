// Runs a metadata server: a standby until the monitors give it a file system's rank. One that they have replaced begins a new life on the same port.
import { checkOptions, type EntityName, entity, hostPort, type Logger, type Options, SepiolaError } from '../base/mod.ts'
import type { Endpoint, Env } from '../env/mod.ts'
import { Rados } from '../librados/mod.ts'
import { type Addr, createMessenger, type Messenger, MonClient, randomNonce } from '../msg/mod.ts'
import { MdsDaemon } from './daemon.ts'

export interface StartMdsOptions {
  readonly env: Env
  /** "a" or "mds.a". */
  readonly name: string
  readonly monHosts: readonly Endpoint[]
  readonly secret: Uint8Array
  readonly host: string
  readonly port?: number
  readonly options: Options
  readonly log: Logger
  /** It cannot go on (a broken invariant): the process must end. */
  readonly onFatal?: (error: Error) => void
}
export interface Mds {
  /** "a" */
  readonly name: string
  readonly addr: Endpoint & { readonly nonce: number }
  /** Ceph's words: up:boot, up:standby, up:replay, ... up:active. */
  readonly state: string
  /** In any of its lives. */
  readonly hasHadClients: boolean
  /** Its journal has every change. */
  readonly isJournaled: boolean
  /** For who waits for that: changes that no client waits for are gathered for a while otherwise. */
  journalNow(): void
  /** The present life; undefined between two. For tests and inspection. */
  readonly daemon: MdsDaemon | undefined
  /** Its key has been replaced (Ceph's rotate-key): from now on the monitors are shown this one. */
  useSecret(secret: Uint8Array): void
  stop(): Promise<void>
}

const RESPAWN_MS = 500
const CONNECT_RETRY_MS = 1000

interface DaemonInstance {
  readonly daemon: MdsDaemon
  readonly rados: Rados
  readonly mon: MonClient
  readonly messenger: Messenger
}

/**
 * Resolves once it listens; it looks for the monitors and its rank behind that. When the monitors have replaced it, it begins anew as a
 * standby on the same port. @throws SepiolaError EBUSY (port).
 */
export async function startMds(start: StartMdsOptions): Promise<Mds> {
  checkOptions(start, {
    env: 'object',
    name: 'string',
    monHosts: 'array',
    secret: 'object',
    host: 'string',
    port: 'number',
    options: 'object',
    log: 'object',
    onFatal: 'function',
  })
  const id = start.name.replace(/^mds\./, '')
  const runner = new Runner(start, id, entity(`mds.${id}`))
  await runner.listen()
  return runner
}

class Runner implements Mds {
  readonly name: string
  readonly #self: EntityName
  hasHadClients = false
  #start: StartMdsOptions
  #addr: Addr | undefined
  #instance: DaemonInstance | undefined
  #messenger: Messenger | undefined
  #mon: MonClient | undefined
  #stopped = false
  #ending: Promise<void> = Promise.resolve()

  constructor(start: StartMdsOptions, name: string, self: EntityName) {
    this.#start = start
    this.name = name
    this.#self = self
  }
  get addr(): Addr {
    return this.#addr as Addr
  }
  get state(): string {
    return this.#instance?.daemon.state ?? (this.#stopped ? 'stopped' : 'up:boot')
  }
  get isJournaled(): boolean {
    const core = this.#instance?.daemon.core
    return !core || core.durable >= core.seq
  }
  journalNow(): void {
    if (!this.isJournaled) this.#instance?.daemon.rank?.journalNow()
  }
  get daemon(): MdsDaemon | undefined {
    return this.#instance?.daemon
  }

  useSecret(secret: Uint8Array): void {
    this.#start = { ...this.#start, secret }
    this.#mon?.useSecret(secret)
    this.#instance?.rados.monClient.useSecret(secret)
  }

  /** A new life: its own nonces, so that what knew the last one notices. */
  async listen(): Promise<void> {
    const { env, host, log, options, secret } = this.#start
    const nonce = randomNonce(env)
    const mon = new MonClient({
      env,
      monHosts: this.#mon?.monHosts ?? this.#start.monHosts,
      name: this.#self,
      secret,
      options,
      log,
      nonce,
      services: ['osd', 'mds'],
      isChatty: true,
      onFsMap: (map) => this.#instance?.daemon.onFsMap(map),
      onMessage: (message) => this.#instance?.daemon.onMessageOfMonitor(message),
    })
    const messenger = createMessenger({
      env,
      self: this.#self,
      nonce,
      auth: { client: mon, server: mon },
      dispatcher: {
        // Until it has a connection to the OSDs it is nobody's MDS.
        onMessage: (session, message) => {
          this.hasHadClients = true
          if (this.#instance) this.#instance.daemon.onMessage(session, message)
          else session.close()
        },
        onReset: (session) => this.#instance?.daemon.onReset(session),
        onDisconnect: (session) => this.#instance?.daemon.onDisconnect(session),
      },
      options,
      log,
    })
    try {
      this.#addr = await messenger.listen({ host, port: this.#addr?.port ?? this.#start.port ?? 0 })
    } catch (error) {
      await Promise.all([messenger.close(), mon.stop()])
      throw error
    }
    this.#mon = mon
    this.#messenger = messenger
    log.info({ mds: this.name, addr: `${this.#addr.host}:${this.#addr.port}` }, 'listening')
    void this.#connect(mon, messenger)
  }
  async #connect(mon: MonClient, messenger: Messenger): Promise<void> {
    const { env, log, options } = this.#start
    for (;;) {
      const { secret } = this.#start
      try {
        await mon.start()
        const rados = await Rados.connect(
          {
            monHosts: mon.monHosts.map(hostPort),
            name: this.#self,
            key: secret,
            log,
          },
          { env },
        )
        if (this.#stopped || this.#messenger !== messenger) {
          await rados.close()
          return
        }
        const daemon = new MdsDaemon({
          env,
          name: this.name,
          gid: Math.floor(env.random.float() * 2 ** 48) + 1,
          rados,
          options,
          log,
          onLost: () => this.#respawn(),
          onFatal: (error) => this.#fatal(error),
        })
        this.#instance = { daemon, rados, mon, messenger }
        daemon.start(mon, this.addr)
        return
      } catch (error) {
        if (this.#stopped || this.#messenger !== messenger) return
        // A wrong key does not become right by waiting.
        if (error instanceof SepiolaError && error.code === 'EACCES') {
          this.#fatal(error)
          return
        }
        log.warn({ mds: this.name, err: String(error) }, 'no connection to the cluster yet')
        await new Promise<void>((resolve) => env.timers.after(CONNECT_RETRY_MS, resolve))
      }
    }
  }

  #fatal(error: Error): void {
    this.#stopped = true
    void this.#close()
    this.#start.onFatal?.(error)
  }
  #respawn(): void {
    this.#ending = this.#ending.then(async () => {
      await this.#close()
      await new Promise<void>((resolve) => this.#start.env.timers.after(RESPAWN_MS, resolve))
      while (!this.#stopped) {
        try {
          await this.listen()
          return
        } catch (error) {
          this.#start.log.warn({ mds: this.name, err: String(error) }, 'cannot listen again')
          await new Promise<void>((resolve) => this.#start.env.timers.after(CONNECT_RETRY_MS, resolve))
        }
      }
    })
  }
  async #close(): Promise<void> {
    const life = this.#instance
    const [messenger, mon] = [this.#messenger, this.#mon]
    this.#instance = undefined
    this.#messenger = undefined
    this.#mon = undefined
    await Promise.all([messenger?.close(), mon?.stop(), life?.rados.close()])
  }
  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    await this.#instance?.daemon.stop()
    await this.#close()
    await this.#ending
  }
}
