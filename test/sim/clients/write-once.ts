// Clients that write each object once under a unique name, as most programs do, so that no later write repairs what a replica missed. Some
// objects are removed and never re-created. An existing object must be intact, and a removed object must not reappear.

import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { cephClientsOf } from './ceph-clients.ts'
import type { AnyIo } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const CLIENTS = 2
/** The number of concurrent loops per client. */
const LANES = 2
const PAUSE_MS_MAX = 150
const OBJECTS_MAX = 250
const PATIENCE_MS_MAX = 800

/**
 * In the states `coming` and `going` the object may or may not exist. They last until the reply, or indefinitely if the client died or
 * timed out.
 */
type Presence = 'coming' | 'there' | 'going' | 'gone'

export class WriteOnceClients extends Companion {
  readonly #fates = new Map<string, Presence>()
  readonly done = { arrivals: 0, departures: 0, arrivalsListed: 0 }

  start(): void {
    for (let i = 0; i < CLIENTS; i++) {
      this.lives.begin(`client.arrivals${i}`, async (life, _rados, io) => {
        await Promise.all(Array.from({ length: LANES }, () => this.#arrive(life, io)))
      })
    }
    if (cephClientsOf(this.cluster)) this.lives.begin('client.ceph-lister', (life, _rados, io) => this.#list(life, io))
  }

  /** A listing must contain, exactly once, each object that exists throughout it, and no object that was removed before it began. */
  async #list(life: Incarnation, io: AnyIo): Promise<void> {
    while (!this.lives.ends(life)) {
      const before = new Map(this.#fates)
      const listed = new Set<string>()
      for await (const { oid } of io.list({ pageSize: this.random.pick([1, 1, 3, 30]) })) {
        if (listed.has(oid)) this.cluster.violation(`${oid} is listed twice`)
        if (before.get(oid) === 'gone') this.cluster.violation(`${oid} was removed, but is listed`)
        listed.add(oid)
        await this.cluster.world.sleep(this.random.float() * 20)
      }
      for (const [oid, fate] of before) {
        if (fate === 'there' && this.#fates.get(oid) === fate && !listed.has(oid))
          this.cluster.violation(`${oid} exists, but is not listed`)
      }
      this.done.arrivalsListed += listed.size
      await this.cluster.world.sleep(this.random.float() * PAUSE_MS_MAX)
    }
  }

  async #arrive(life: Incarnation, io: AnyIo): Promise<void> {
    while (!this.lives.ends(life)) {
      const known = [...this.#fates.keys()]
      const dice = this.random.float()
      if (known.length > 0 && dice < 0.15) await this.#look(io, this.random.pick(known))
      else if (known.length > 0 && dice < 0.3) await this.#remove(io, this.random.pick(known))
      else if (known.length < OBJECTS_MAX) await this.#write(io, `arrival-${known.length}`)
      await this.cluster.world.sleep(this.random.float() * PAUSE_MS_MAX)
    }
  }
  async #write(io: AnyIo, oid: string): Promise<void> {
    this.#fates.set(oid, 'coming')
    // The name is unique, so the exclusive create fails only if the request is executed twice.
    const write = io.operate(oid, (op) => op.create({ exclusive: true }).append(utf8(contentOf(oid))), this.#patience())
    if (!(await answered(write))) return
    if (this.#fates.get(oid) === 'coming') this.#fates.set(oid, 'there')
    this.done.arrivals++
  }
  /** A request that times out is not resent, so the OSDs must resolve a partially replicated write without the client's help. */
  #patience(): { timeoutMs?: number } {
    return this.random.chance(0.3) ? { timeoutMs: 50 + this.random.float() * PATIENCE_MS_MAX } : {}
  }
  async #remove(io: AnyIo, oid: string): Promise<void> {
    if (this.#fates.get(oid) !== 'there') return
    this.#fates.set(oid, 'going')
    if (!(await answered(io.remove(oid, this.#patience())))) return
    this.#fates.set(oid, 'gone')
    this.done.departures++
  }
  async #look(io: AnyIo, oid: string): Promise<void> {
    const before = this.#fates.get(oid)
    const text = await io.read(oid).then(fromUtf8, (error) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
    const now = this.#fates.get(oid)
    const right = text === undefined ? before !== 'there' || now !== 'there' : text === contentOf(oid) && before !== 'gone'
    if (!right) this.cluster.violation(`${oid} is in state '${before}', but reads ${text?.slice(0, 50) ?? 'as absent'}`)
    // A state that a reader has observed is final, even if the writer never gets its reply.
    if (text !== undefined && now === 'coming') this.#fates.set(oid, 'there')
    if (text === undefined && before === 'going') this.#fates.set(oid, 'gone')
  }

  override async check(io: AnyIo): Promise<void> {
    for (const oid of this.#fates.keys()) await this.#look(io, oid)
  }
}

const answered = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    (error) => (isCode(error, 'ETIMEDOUT') ? false : Promise.reject(error)),
  )
const contentOf = (oid: string): string => `${oid} `.repeat(1 + ((oid.length * 37 + oid.charCodeAt(oid.length - 1)) % 50))
