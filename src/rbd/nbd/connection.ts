// An NBD client connection. It performs the handshake's effects, upgrades to TLS, and then runs the session until either side closes.
import type { Socket } from 'node:net'
import { type Chunks, type Logger, releaseBuffer, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Budget } from './budget.ts'
import type { ExportLease, Exports } from './exports.ts'
import { Handshake, type HandshakeEffect } from './handshake.ts'
import { Inbox } from './inbox.ts'
import { Session, type SessionLimits } from './session.ts'
import type { NbdTls, TlsUpgrade } from './tls.ts'

/** The time that a client has to read the remaining data and close its side. */
const END_GRACE_MS = 2000
/** The approximate memory overhead of an unsent reply. */
const REPLY_OVERHEAD_BYTES = 512

export interface ConnectionOptions {
  readonly env: Pick<Env, 'timers'>
  readonly exports: Exports
  readonly tls: { readonly mode: NbdTls['mode']; readonly upgrade: TlsUpgrade } | undefined
  readonly limits: Omit<SessionLimits, 'requestBytesMax'> & { readonly handshakeMs: number }
  readonly budget: Budget
  readonly log: Logger
  readonly onDeviceError: (name: string, error: unknown) => void
  /** Called once, after the connection is closed and the device is released. */
  readonly onGone: () => void
}

export class NbdConnection {
  readonly #options: ConnectionOptions
  #socket: Socket
  #inbox = new Inbox()
  #handshake: Handshake
  #session: Session | undefined
  #lease: ExportLease | undefined
  #leaseName: string | undefined
  #opening: Promise<void> | undefined
  #timer: { cancel(): void } | undefined
  #closed = false
  #stopping = false
  #corked = false
  #unsentReplies = 0

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#options = options
    this.#socket = socket
    this.#handshake = new Handshake(this.#inbox, { tls: options.tls?.mode ?? 'off', secure: false })
    this.#attach(socket)
    this.#watchHandshake()
    this.#carryOut(this.#handshake.begin())
  }

  /** Waits for the replies to requests in flight, then closes the connection. */
  async stop(): Promise<void> {
    this.#stopping = true
    this.#handshake.shutdown()
    await this.#session?.stop()
    // A client still in the handshake has nothing to lose.
    this.#end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #attach(socket: Socket): void {
    this.#socket = socket
    socket.on('data', (chunk: Uint8Array) => {
      if (socket.writableEnded) return
      this.#inbox.push(chunk)
      if (this.#session) this.#session.receive()
      else if (!this.#handshake.waiting) this.#advance()
    })
    socket.on('end', () => this.#end())
    socket.on('error', (error) => this.#options.log.debug({ err: error.message }, 'nbd connection error'))
    // With TLS, the plain socket closes first. Only the close of the current stream matters.
    socket.on('close', () => {
      if (socket === this.#socket) void this.#gone()
    })
  }

  #advance(): void {
    const effects = this.#handshake.advance()
    if (effects.length > 0) this.#watchHandshake()
    this.#carryOut(effects)
  }

  /** Restarts the handshake timeout, so that a stalled client does not keep its connection slot. */
  #watchHandshake(): void {
    this.#timer?.cancel()
    this.#timer = this.#options.env.timers.after(this.#options.limits.handshakeMs, () => {
      this.#options.log.debug({}, 'nbd handshake timed out')
      this.#socket.destroy()
    })
  }

  #carryOut(effects: readonly HandshakeEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'send':
          this.#send([effect.bytes])
          break
        case 'list':
          this.#wait(async () => {
            const exports = await this.#options.exports.list()
            return () => this.#handshake.listed(exports)
          })
          break
        case 'open':
          this.#wait(() => this.#open(effect.name))
          break
        case 'startTls':
          void this.#startTls()
          break
        case 'transmit':
          this.#transmit(effect)
          break
        case 'close':
          this.#options.log.debug({ reason: effect.reason }, 'nbd handshake ended')
          this.#end()
          break
      }
    }
  }

  /** Pauses reading until the current option has been answered. */
  #wait(work: () => Promise<() => HandshakeEffect[]>): void {
    this.#socket.pause()
    this.#timer?.cancel()
    this.#opening = work()
      .catch((error: unknown) => {
        const message = error instanceof SepiolaError ? error.message : 'internal server error'
        if (!(error instanceof SepiolaError)) this.#options.log.error({ err: String(error) }, 'cannot open or list nbd exports')
        return () => this.#handshake.failed(message)
      })
      .then((answer) => {
        this.#opening = undefined
        if (this.#closed) return
        this.#watchHandshake()
        this.#socket.resume()
        this.#carryOut(answer())
      })
  }

  /** Opens an export. An export that INFO opened stays open for the following GO. */
  async #open(name: string): Promise<() => HandshakeEffect[]> {
    if (this.#leaseName !== name) {
      const before = this.#lease
      this.#lease = undefined
      this.#leaseName = undefined
      await before?.release()
      this.#lease = await this.#options.exports.acquire(name)
      this.#leaseName = name
    }
    const shown = (this.#lease as ExportLease).info()
    return () => this.#handshake.opened(shown)
  }

  async #startTls(): Promise<void> {
    const { tls } = this.#options
    if (!tls) return
    const plain = this.#socket
    plain.pause()
    for (const event of ['data', 'end']) plain.removeAllListeners(event)
    try {
      await new Promise((sent) => plain.write(new Uint8Array(0), sent))
      const secure = await tls.upgrade.secure(plain)
      this.#inbox = new Inbox()
      this.#handshake = new Handshake(this.#inbox, { tls: tls.mode, secure: true })
      if (this.#stopping) this.#handshake.shutdown()
      const lease = this.#lease
      this.#lease = undefined
      this.#leaseName = undefined
      await lease?.release()
      this.#attach(secure)
      this.#watchHandshake()
      if (secure.destroyed) void this.#gone()
    } catch (error) {
      this.#options.log.info({ err: (error as Error).message }, 'nbd TLS handshake failed')
      plain.destroy()
    }
  }

  #transmit({ structured, blockStatus }: Extract<HandshakeEffect, { type: 'transmit' }>): void {
    this.#timer?.cancel()
    const { device, info } = this.#lease as ExportLease
    const { limits, budget } = this.#options
    const connection = this
    this.#session = new Session({
      device,
      negotiated: { structured, blockStatus },
      limits: { ...limits, requestBytesMax: info().blockSizes.maximum },
      budget,
      inbox: this.#inbox,
      onDeviceError: (error) => this.#options.onDeviceError(device.name, error),
      port: {
        send: (chunks) => this.#send(chunks),
        get queuedBytes() {
          return connection.#socket.writableLength + REPLY_OVERHEAD_BYTES * connection.#unsentReplies
        },
        read: (wanted) => {
          if (wanted === this.#socket.isPaused()) wanted ? this.#socket.resume() : this.#socket.pause()
        },
        end: () => this.#end(),
        fail: (error) => {
          this.#options.log.info({ err: error.message }, 'closing an nbd connection')
          this.#socket.destroy()
        },
      },
    })
    if (this.#stopping) void this.#session.stop().then(() => this.#end())
    this.#session.receive()
  }

  /** Sends data. Everything sent in one event loop turn is combined into one write. */
  #send(chunks: Chunks): void {
    const socket = this.#socket
    if (!socket.writable) return
    if (!this.#corked) {
      this.#corked = true
      socket.cork()
      process.nextTick(() => {
        this.#corked = false
        socket.uncork()
      })
    }
    this.#unsentReplies++
    const sent = (): void => {
      chunks.forEach(releaseBuffer)
      if (--this.#unsentReplies === 0 && !socket.destroyed) this.#session?.receive()
    }
    for (const [i, chunk] of chunks.entries()) socket.write(chunk, i === chunks.length - 1 ? sent : undefined)
  }

  #end(): void {
    const socket = this.#socket
    socket.end()
    this.#timer?.cancel()
    this.#timer = this.#options.env.timers.after(END_GRACE_MS, () => socket.destroy())
  }

  async #gone(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#timer?.cancel()
    await this.#opening
    await this.#session?.abandon()
    await this.#lease?.release()
    this.#options.onGone()
  }
}
