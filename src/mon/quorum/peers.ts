// Links to the other monitors, with one outgoing lossless session each. Messages are sent on the outgoing session, and may arrive on the
// peer's. Until a peer is reached, only the newest messages are queued for it. Nothing is queued for a dead peer.
import type { MessageName, pb } from '../../../proto/mod.ts'
import { type Chunks, type EntityName, entity, type Logger, SepiolaError } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import type { Messenger, Session } from '../../msg/mod.ts'
import type { MonPeer } from '../core/common/service.ts'

export interface Peer {
  readonly rank: number
  readonly name: EntityName
  readonly host: string
  readonly port: number
}
interface Link {
  peer: Peer
  session: Session | undefined
  connected: boolean
  /** The last connection attempt was refused, and the next is delayed. */
  refused: boolean
  /** The times of recent session resets, newest last. */
  resets: number[]
  waiting: { type: MessageName; body: object; data: Chunks | undefined }[]
  /** The session's backlog when it was last looked at, and for how many looks in a row it has not shrunk. */
  backlog: { bytes: number; looks: number }
}

const WAITING_MAX = 64
const REOPEN_AFTER_MS = 250
/** This many resets per second mean that this monitor and another with the same name on this host are superseding each other's sessions. */
const RESETS_MAX = 8
/** A session is stuck if its backlog is above this size, and has not shrunk in this many looks. */
const STUCK = { bytes: 32 << 10, looks: 8 }

export class PeerLinks {
  readonly #env: Env
  readonly #messenger: () => Messenger
  readonly #log: Logger
  readonly #links = new Map<number, Link>()
  readonly #byName = new Map<string, number>()
  readonly #onConnected: (rank: number) => void
  readonly #onLost: (rank: number, dead: boolean) => void
  #closed = true

  constructor(options: {
    env: Env
    messenger: () => Messenger
    log: Logger
    onConnected: (rank: number) => void
    onLost: (rank: number, dead: boolean) => void
  }) {
    this.#env = options.env
    this.#messenger = options.messenger
    this.#log = options.log
    this.#onConnected = options.onConnected
    this.#onLost = options.onLost
  }

  /** Replaces the set of peers. A link to a monitor whose address is unchanged is kept under its new rank. */
  set(peers: readonly Peer[]): void {
    const before = new Set(this.#links.values())
    this.#links.clear()
    this.#byName.clear()
    for (const peer of peers) {
      const kept = [...before].find(({ peer: { name, host, port } }) => name === peer.name && host === peer.host && port === peer.port)
      const link = kept ?? {
        peer,
        session: undefined,
        connected: false,
        refused: false,
        resets: [],
        waiting: [],
        backlog: { bytes: 0, looks: 0 },
      }
      before.delete(link)
      link.peer = peer
      this.#links.set(peer.rank, link)
      this.#byName.set(peer.name, peer.rank)
    }
    for (const link of before) link.session?.close()
    for (const link of this.#links.values()) this.#open(link)
  }

  /** The ranks of the peers whose ports refuse connections. */
  get dead(): number[] {
    return [...this.#links.values()].filter((link) => link.refused).map((link) => link.peer.rank)
  }

  open(): void {
    this.#closed = false
    for (const link of this.#links.values()) this.#open(link)
  }

  #open(link: Link): void {
    if (this.#closed || link.session) return
    const { host, port, name } = link.peer
    link.session = this.#messenger().connect({ addr: { host, port }, peerType: 'mon', expect: entity(name), policy: 'lossless' })
  }

  rankOf(session: Session): number | undefined {
    return this.#byName.get(session.peer)
  }

  send(rank: number, type: MessageName, body: object, data?: Chunks): void {
    const link = this.#links.get(rank)
    if (!link) return
    if (link.connected && link.session) link.session.send(type, body, data)
    else if (!link.refused) {
      link.waiting.push({ type, body, data })
      if (link.waiting.length > WAITING_MAX) link.waiting.shift()
    }
  }

  /** Returns true if the peer has stopped taking messages. Periodic messages are then skipped, or they would pile up without limit. */
  isStuck(rank: number): boolean {
    const link = this.#links.get(rank)
    if (!link) return false
    const bytes = link.session?.pendingBytes ?? 0
    link.backlog = { bytes, looks: bytes > STUCK.bytes && bytes >= link.backlog.bytes ? link.backlog.looks + 1 : 0 }
    return link.backlog.looks >= STUCK.looks
  }

  #own(session: Session): Link | undefined {
    const rank = this.rankOf(session)
    const link = rank === undefined ? undefined : this.#links.get(rank)
    return link?.session === session ? link : undefined
  }

  onConnect(session: Session): void {
    const link = this.#own(session)
    if (link) {
      link.connected = true
      link.refused = false
      for (const { type, body, data } of link.waiting.splice(0)) session.send(type, body, data)
      this.#onConnected(link.peer.rank)
      return
    }
    const rank = this.rankOf(session)
    if (rank !== undefined) this.noteAlive(rank)
  }

  /** Reconnects now to a peer that is known to be up again, and keeps the messages for it meanwhile. */
  noteAlive(rank: number): void {
    const link = this.#links.get(rank)
    // An attempt in progress is left alone, or two monitors would abort each other's attempts forever.
    if (!link?.refused) return
    link.refused = false
    this.#reopen(link, 0)
  }

  onReset(session: Session, reason: string): void {
    const link = this.#own(session)
    if (!link) return
    link.session = undefined
    const wasConnected = link.connected
    link.connected = false
    link.waiting = []
    this.#log.info({ peer: link.peer.name, reason }, 'session with a monitor ended')
    if (wasConnected) this.#onLost(link.peer.rank, false)
    const now = this.#env.clock.monotonic()
    link.resets = [...link.resets.filter((at) => now - at < 1000), now]
    const isImmediate = (reason === 'peer-restarted' || reason === 'closed') && link.resets.length < RESETS_MAX
    this.#reopen(link, isImmediate ? 0 : REOPEN_AFTER_MS)
  }

  onRefused(session: Session): void {
    const link = this.#own(session)
    if (!link) return
    link.connected = false
    link.refused = true
    link.waiting = [] // a later instance of that monitor must not receive stale messages
    this.#onLost(link.peer.rank, true)
  }

  #reopen(link: Link, afterMs: number): void {
    const again = (): void => {
      const old = link.session
      if (link.connected || this.#closed || this.#links.get(link.peer.rank) !== link) return
      link.session = undefined
      link.refused = false
      old?.close()
      this.#open(link)
    }
    if (afterMs === 0) this.#env.timers.soon(again)
    else this.#env.timers.after(afterMs, again)
  }

  close(): void {
    this.#closed = true
    for (const link of this.#links.values()) link.session?.close()
  }
}

export type Member = MonPeer & Endpoint & { readonly seat: string }

/** Returns the monitors of a monmap by rank. @throws SepiolaError EINVAL for an invalid entry. */
export function monitorsOf(map: ReturnType<typeof pb.MonMap.decode>): Member[] {
  return [...map.mons]
    .sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0))
    .map((m, rank) => {
      const host = m.addr?.host ?? ''
      const port = m.addr?.port ?? 0
      if ((m.rank ?? 0) !== rank || !m.name || host === '' || port < 1 || port > 65_535) {
        throw new SepiolaError('EINVAL', `invalid monmap: the monitor of rank ${rank} has a missing or invalid name, address or rank`)
      }
      return { name: m.name, rank, addr: `${host}:${port}/${m.addr?.nonce ?? 0}`, host, port, seat: m.seat ?? '' }
    })
}
