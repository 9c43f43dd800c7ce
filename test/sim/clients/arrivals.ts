// Clients that write each object once, under a name of its own, and go on to the next, as most programs do: no later write makes good what a copy
// missed. Some objects are removed, once and for good. What is there is whole; what is gone does not come back.

import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { cephClientsOf } from './ceph-clients.ts'
import { Companion } from './companion.ts'
import type { AnyIo } from './either.ts'
import type { Life } from './lives.ts'

const CLIENTS = 2
/** Of each client, side by side. */
const LANES = 2
const PAUSE_MS_MAX = 150
const OBJECTS_MAX = 250
const PATIENCE_MS_MAX = 800

/** Between the call and its answer, and for ever when the client died or gave up in between, either may be true. */
type Fate = 'coming' | 'there' | 'going' | 'gone'

export class Arrivals extends Companion {
  readonly #fates = new Map<string, Fate>()
  readonly done = { arrivals: 0, departures: 0, arrivalsListed: 0 }

  start(): void {
    for (let i = 0; i < CLIENTS; i++) {
      this.lives.begin(`client.arrivals${i}`, async (life, _rados, io) => {
        await Promise.all(Array.from({ length: LANES }, () => this.#arrive(life, io)))
      })
    }
    if (cephClientsOf(this.cluster)) this.lives.begin('client.ceph-lister', (life, _rados, io) => this.#list(life, io))
  }

  /** A listing has once each object that is there from its beginning to its end, and none that was gone before. */
  async #list(life: Life, io: AnyIo): Promise<void> {
    while (!this.lives.ends(life)) {
      const before = new Map(this.#fates)
      const listed = new Set<string>()
      for await (const { oid } of io.list({ pageSize: this.random.pick([1, 1, 3, 30]) })) {
        if (listed.has(oid)) this.cluster.violation(`${oid} is listed twice`)
        if (before.get(oid) === 'gone') this.cluster.violation(`${oid} is gone, and listed`)
        listed.add(oid)
        await this.cluster.world.sleep(this.random.float() * 20)
      }
      for (const [oid, fate] of before) {
        if (fate === 'there' && this.#fates.get(oid) === fate && !listed.has(oid)) this.cluster.violation(`${oid} is there, and not listed`)
      }
      this.done.arrivalsListed += listed.size
      await this.cluster.world.sleep(this.random.float() * PAUSE_MS_MAX)
    }
  }

  async #arrive(life: Life, io: AnyIo): Promise<void> {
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
    // Nobody else has the name: were the call carried out twice, the second time would fail.
    const write = io.operate(oid, (op) => op.create({ exclusive: true }).append(utf8(contentOf(oid))), this.#patience())
    if (!(await answered(write))) return
    if (this.#fates.get(oid) === 'coming') this.#fates.set(oid, 'there')
    this.done.arrivals++
  }
  /** What is given up is not sent again: what some copies have of it stays as it is, unless they see to it themselves. */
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
    if (!right) this.cluster.violation(`${oid} is ${before}, and reads ${text?.slice(0, 50) ?? 'as absent'}`)
    // What somebody has seen stays so, whether its writer ever hears of it or not.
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
