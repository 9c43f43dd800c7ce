// A table of named IAM records in the omap of one RADOS object (proto/rgw.proto). Names are unique regardless of case. Every change asserts
// the object's version, so a rename, the check of a limit and the check of a name are atomic across gateways.

import { pb } from '../../../../proto/mod.ts'
import { fromUtf8, SepiolaError } from '../../../base/mod.ts'
import { Lock } from '../../../env/mod.ts'
import { isAbsentObject } from '../../../librados/pool/holes.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL, type IoCtx, optionsToReplace } from '../../common/rados.ts'
import type { Threads } from '../../common/threads/mod.ts'
import { decodeRecord, encodeRecord } from '../buckets/layout.ts'

export interface TableFormat<T> {
  /** The prefix of the object names, such as `groups`. */
  readonly table: string
  /** The noun for a record in messages, such as `group`. */
  readonly noun: string
  nameOf(record: T): string
  encode(record: T): Uint8Array
  decode(bytes: Uint8Array): T
}

/** Replaces `before` by `after`. Either can be absent. */
interface TableChange<T> {
  readonly before?: T | undefined
  readonly after?: T | undefined
}

const ATTEMPTS = 100
const nameKey = (name: string): string => `n${name.toLowerCase()}`
const idKey = (id: string): string => `i${id}`
/** Longer names cannot be stored, and would exceed the limit of an omap key. */
const NAME_MAX = 256

export class Table<T extends { readonly id: string }> {
  readonly #pool: IoCtx
  readonly #format: TableFormat<T>
  readonly #onChange: () => void
  /** This gateway serialises its own changes to avoid conflicts. */
  readonly #changes = new Lock()
  readonly #threads: Threads

  constructor(threads: Threads, pool: IoCtx, format: TableFormat<T>, onChange: () => void = () => {}) {
    this.#threads = threads
    this.#pool = pool
    this.#format = format
    this.#onChange = onChange
  }

  #oid(scope: string): string {
    return `${this.#format.table}/${scope}`
  }
  async #values(scope: string, keys: readonly string[]): Promise<Uint8Array[]> {
    try {
      const [found] = await this.#pool.operateRead(this.#oid(scope), (op) => op.omapGetByKeys([...keys]))
      return keys.flatMap((key) => found.get(key) ?? [])
    } catch (error) {
      if (isAbsentObject(error)) return []
      throw error
    }
  }

  async find(scope: string, name: string): Promise<T | undefined> {
    const [bytes] = name.length > NAME_MAX ? [] : await this.#values(scope, [nameKey(name.toWellFormed())])
    return bytes && this.#format.decode(bytes)
  }
  /** @throws SepiolaError ENOENT. */
  async info(scope: string, name: string): Promise<T> {
    const record = await this.find(scope, name)
    if (!record) throw new SepiolaError('ENOENT', `${this.#format.noun} '${name}' does not exist`)
    return record
  }
  /** Returns the records with these IDs that exist. */
  async byIds(scope: string, ids: readonly string[]): Promise<T[]> {
    for (let attempt = 0; ids.length > 0 && attempt < ATTEMPTS; attempt++) {
      const before = attempt > 0 ? await this.#state(scope) : undefined
      const keys = (await this.#values(scope, ids.map(idKey))).map((name) => nameKey(fromUtf8(name)))
      const records = (keys.length === 0 ? [] : await this.#values(scope, keys)).map(this.#format.decode)
      const wanted = records.filter(({ id }) => ids.includes(id))
      // A missing record was renamed between the two reads. If the table has not changed, the record is lost.
      if (wanted.length === keys.length || (before && before.version === (await this.#state(scope)).version)) return wanted
    }
    if (ids.length > 0) throw this.#busy()
    return []
  }
  /** Lists all records, sorted by name. */
  async list(scope: string): Promise<T[]> {
    const records: T[] = []
    try {
      for await (const [, bytes] of this.#pool.omapEntries(this.#oid(scope), { prefix: 'n' })) records.push(this.#format.decode(bytes))
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    return records
  }
  async count(scope: string): Promise<number> {
    return (await this.#state(scope)).count
  }
  async #state(scope: string): Promise<{ readonly version?: number; readonly count: number }> {
    try {
      const [{ version }, header] = await this.#pool.operateRead(this.#oid(scope), (op) => op.stat().omapGetHeader())
      return { version, count: decodeRecord(pb.RgwTableHeader, header, 'the header of an IAM table').count }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return { count: 0 }
      throw error
    }
  }

  /** @param max the limit on the number of records. @throws SepiolaError EEXIST, EDQUOT, and any error from `check`. */
  async create(scope: string, record: T, max: number, check?: () => Promise<void>): Promise<T> {
    await this.change(scope, async (count) => {
      if (count >= max) throw new SepiolaError('EDQUOT', `cannot create another ${this.#format.noun}: the limit is ${max}`)
      await check?.()
      return { after: record }
    })
    return record
  }
  /** `change` can also rename the record. @throws SepiolaError ENOENT, EEXIST, and any error from `change`. */
  async update(scope: string, name: string, change: (record: T) => T | Promise<T>): Promise<T> {
    const { after } = await this.change(scope, async () => {
      const before = await this.info(scope, name)
      return { before, after: await change(before) }
    })
    return after as T
  }
  /** @throws SepiolaError ENOENT, and any error from `check`. */
  async remove(scope: string, name: string, check?: (record: T) => void | Promise<void>): Promise<void> {
    await this.change(scope, async () => {
      const before = await this.info(scope, name)
      await check?.(before)
      return { before }
    })
  }

  /** Applies the change that `plan` returns. `plan` runs again if the table has changed since it started, and must not change the table. */
  change(scope: string, plan: (count: number) => Promise<TableChange<T>>): Promise<TableChange<T>> {
    const apply = (): Promise<TableChange<T>> => this.#apply(scope, plan)
    return this.#changes.run(() => this.#threads.inTurn(apply, `table of ${this.#format.noun}`).finally(this.#onChange))
  }
  async #apply(scope: string, plan: (count: number) => Promise<TableChange<T>>): Promise<TableChange<T>> {
    const { nameOf, noun, encode } = this.#format
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const { version, count } = await this.#state(scope)
      const { before, after } = await plan(count)
      if (!before && !after) return {}
      const isNewName = after && (!before || nameKey(nameOf(before)) !== nameKey(nameOf(after)))
      if (isNewName && (await this.find(scope, nameOf(after))))
        throw new SepiolaError('EEXIST', `${noun} '${nameOf(after)}' already exists`)
      const header = encodeRecord(pb.RgwTableHeader, { count: count + (after ? 1 : 0) - (before ? 1 : 0) })
      const bytes = after && encode(after)
      try {
        await this.#pool.operate(
          this.#oid(scope),
          (op) => {
            if (version === undefined) op.create({ exclusive: true })
            else op.assertVersion(version)
            op.omapSetHeader(header)
            if (before) op.omapRmKeys([nameKey(nameOf(before)), idKey(before.id)])
            if (after && bytes)
              op.omapSet([
                [nameKey(nameOf(after)), bytes],
                [idKey(after.id), Buffer.from(nameOf(after))],
              ])
          },
          bytes ? before && optionsToReplace(bytes, encode(before)) : EVEN_IF_FULL,
        )
        return { before, after }
      } catch (error) {
        if (!isCode(error, 'ERANGE', 'EOVERFLOW', 'EEXIST')) throw error
      }
    }
    throw this.#busy()
  }
  #busy(): SepiolaError {
    return new SepiolaError('EAGAIN', `cannot access the table of ${this.#format.table}: too many concurrent changes; try again`)
  }
}
