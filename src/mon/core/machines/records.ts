// The records of the machine service: JSON values by key, committed and pending.
//   machine/NAME  MachineRecord      token/ID  TokenRecord      charter  CharterRecord      spread  SpreadRecord      removed  RemovedRecord
import { fromUtf8, utf8 } from '../../../base/mod.ts'
import type { StoreReader, StoreWrite } from '../common/service.ts'
import type { DaemonKind, Daemons, SharedSettings } from './types.ts'

export interface MachineRecord extends Daemons {
  /** Of the first machine, that of the cluster. */
  readonly uuid: string
  readonly name: string
  readonly host: string
  /** What it may have. */
  readonly kinds: readonly DaemonKind[]
  /** It has been admitted, and not said yet that it has kept what it was given: then it is forgotten. */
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
/** There from the second machine on. */
interface SpreadRecord {
  /** The default size of pools as it was born, or as hosts have made it. */
  readonly size: number
}
/** The last machines that have gone. Removing a monitor ends the reign, and the next leader runs the command again. */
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
  /** undefined: removed. */
  readonly #pending = new Map<string, object | undefined>()

  /** As it will be once what is pending is committed. */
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
