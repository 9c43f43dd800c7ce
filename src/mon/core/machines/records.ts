// The records of the machine service: JSON values by key, committed and pending.
//   machine/NAME  MachineRecord      token/ID  TokenRecord      charter  CharterRecord      spread  SpreadRecord      removed  RemovedRecord
import type { DaemonKind, Daemons, SharedSettings } from '../../../base/commands/machine-types.ts'
import { fromUtf8, utf8 } from '../../../base/mod.ts'
import type { StoreReader, StoreWrite } from '../common/service.ts'

export type GatewayState = 'up' | 'down'
export interface MachineRecord extends Daemons {
  /** For the first machine, the cluster's fsid. */
  readonly uuid: string
  readonly name: string
  readonly host: string
  /** The daemon types that the machine may run. */
  readonly kinds: readonly DaemonKind[]
  /** The gateways that should be running, by id. The previous release ignores this, and drops it when the first machine starts. */
  readonly gateways?: Readonly<Record<string, GatewayState>> | undefined
  /** Set until the machine confirms that it has saved its admission. If it has not confirmed by this time, it is removed. */
  readonly reservedUntilMs?: number | undefined
}
export interface TokenRecord {
  readonly id: string
  readonly expiresMs: number
  readonly kinds: readonly DaemonKind[]
}
interface CharterRecord {
  readonly charter: SharedSettings
  readonly authorityKey?: string | undefined
}
/** Exists once a second machine has joined. */
interface SpreadRecord {
  /** The default pool size: the initial value, or the value to which it grew as hosts were added. */
  readonly size: number
}
/** Recently removed machines. Removing a monitor ends the leader's term, and the next leader runs the command again. */
interface RemovedRecord {
  readonly names: readonly string[]
}
type Values = { charter: CharterRecord; spread: SpreadRecord; removed: RemovedRecord } & Record<`machine/${string}`, MachineRecord> &
  Record<`token/${string}`, TokenRecord>

export const PREFIX = 'machines'
const FORMAT = 1

export class Records {
  #committed = new Map<string, object>()
  #version = 0
  /** An undefined value marks a removal. */
  readonly #pending = new Map<string, object | undefined>()

  /** Returns the value as it will be once pending changes are committed. */
  get<K extends keyof Values>(key: K): Values[K] | undefined {
    return (this.#pending.has(key) ? this.#pending.get(key) : this.#committed.get(key)) as Values[K] | undefined
  }
  set<K extends keyof Values>(key: K, value: Values[K] | undefined): void {
    if (JSON.stringify(value) !== JSON.stringify(this.get(key))) this.#pending.set(key, value)
  }
  get machines(): MachineRecord[] {
    return this.#keys('machine/').flatMap((key) => this.get(key) ?? [])
  }
  get tokens(): TokenRecord[] {
    return this.#keys('token/').flatMap((key) => this.get(key) ?? [])
  }
  #keys<P extends string>(start: P): `${P}${string}`[] {
    const all = new Set([...this.#committed.keys(), ...this.#pending.keys()])
    return [...all].filter((key): key is `${P}${string}` => key.startsWith(start)).sort()
  }

  refresh(store: StoreReader): void {
    const stored = store.get(PREFIX, 'version')
    const newest = stored ? Number(fromUtf8(stored)) : 0
    if (newest === this.#version) return
    this.#version = newest
    const read = (key: string): object => (JSON.parse(fromUtf8(store.get(PREFIX, key) as Uint8Array)) as { value: object }).value
    this.#committed = new Map(store.keys(PREFIX).flatMap((key) => (key === 'version' ? [] : [[key, read(key)]])))
  }
  get hasPending(): boolean {
    return this.#pending.size > 0
  }
  dropPending(): void {
    this.#pending.clear()
  }
  takePending(): StoreWrite[] {
    const writes: StoreWrite[] = [{ op: 'put', prefix: PREFIX, key: 'version', value: utf8(String(this.#version + 1)) }]
    for (const [key, value] of this.#pending) {
      const bytes = value && utf8(JSON.stringify({ format: FORMAT, value }))
      writes.push(bytes ? { op: 'put', prefix: PREFIX, key, value: bytes } : { op: 'erase', prefix: PREFIX, key })
    }
    this.dropPending()
    return writes
  }
}
