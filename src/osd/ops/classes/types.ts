// Object classes (Ceph's cls). A method runs on the primary as one step of an operation and sees the changes of earlier steps. Its changes
// commit atomically with the operation. A method fails by throwing a step error (`fail`), which also discards its changes. Ceph's own
// classes follow Ceph's rules instead when a Ceph client calls them (src/osd/ceph/steps/stored.ts).
import { OpCode, type pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, SepiolaError, unlessMalformed } from '../../../base/mod.ts'
import type { ObjectContext, WatchRecord } from '../../core/mod.ts'
import type { OpOrigin } from '../op-context.ts'
import { fail, type StepResult } from '../result.ts'

/**
 * The result of a writing method for a Ceph client that requests it (RETURNVEC). The PG log stores it. A negative `rval` fails the step.
 */
export class MethodResult {
  readonly rval: number
  readonly output: Uint8Array
  constructor(rval: number, output: Uint8Array) {
    this.rval = rval
    this.output = output
  }
}

/**
 * A method of an object class. A method with `write: true` may modify the object and makes the operation a write. It returns no output to
 * native clients, because a resent write is answered from the PG log, which does not have that output.
 */
export type ClassMethod = {
  /** Set to false to declare that the method does not read its object. Any read then fails. Default: true. */
  readonly read?: boolean
} & (
  | { readonly write: true; readonly run: (object: ClassObject, input: Uint8Array) => Promise<void> | Promise<MethodResult> }
  | { readonly write: false; readonly run: (object: ClassObject, input: Uint8Array) => Promise<Uint8Array> }
)
export type ObjectClass = Readonly<Record<string, ClassMethod>>

/** The parts of a running operation that object classes need. */
export interface ClassOpContext {
  readonly exists: boolean
  readonly size: number
  readonly origin: OpOrigin
  readonly context?: ObjectContext
  readonly watched?: { readonly watchers: readonly WatchRecord[] }
}
export type Perform = (op: pb.Op.$Properties, data: Uint8Array) => StepResult | Promise<StepResult>

/** A watcher of the object on which a class method runs. */
export interface ClassWatcher {
  readonly client: string
  readonly nonce: number
  readonly addr: string
  readonly timeoutMs: number
  /** The cookie, which is rounded above 2^53. */
  readonly cookie: number
  /** All 64 bits of the cookie, in decimal. */
  readonly exactCookie: string
}

/** The object on which a class method runs (Ceph's cls_cxx_* functions). Reads see the operation's earlier changes. */
export class ClassObject {
  readonly #run: ClassOpContext
  readonly #perform: Perform
  readonly #mayWrite: boolean
  readonly #mayRead: boolean
  /** Performs the reads, if they must not see the operation's changes. */
  readonly #readStored: Perform | undefined

  #ended = false

  constructor(run: ClassOpContext, perform: Perform, mayWrite: boolean, mayRead = true, readStored?: Perform) {
    this.#readStored = readStored
    this.#run = run
    this.#perform = perform
    this.#mayWrite = mayWrite
    this.#mayRead = mayRead
  }

  /** Called by the OSD when the method has returned. Later reads and writes fail with ESHUTDOWN. */
  end(): void {
    this.#ended = true
  }
  /** Fails a read or write that the method's declaration does not allow. */
  #refuse(): never {
    return fail(this.caller.speaksCeph ? 'EIO' : 'EPERM')
  }
  #mustRun(): void {
    if (this.#ended) fail('ESHUTDOWN')
  }

  get caller(): OpOrigin['caller'] {
    return this.#run.origin.caller
  }
  /** The OSD's wall-clock time in milliseconds. */
  get nowMs(): number {
    return this.#run.origin.nowMs
  }
  randomBytes(length: number): Uint8Array {
    return this.#run.origin.random.bytes(length)
  }
  get exists(): boolean {
    return this.#run.exists
  }
  /** @internal Whether there is an object from which attributes and omap values can be read. */
  get isReadable(): boolean {
    return this.#readStored ? this.#run.context?.info !== undefined : this.exists
  }
  /** @internal Whether the omap may be listed. For Ceph's clients an absent object has an omap, whose listing can fail as it does on Ceph. */
  get isListable(): boolean {
    return this.exists || this.#readStored !== undefined
  }
  get size(): number {
    return this.#run.size
  }
  get watchers(): readonly ClassWatcher[] {
    return (this.#run.watched?.watchers ?? []).map((record) => ({ ...record, cookie: Number(record.cookie), exactCookie: record.cookie }))
  }
  /** The highest snapshot sequence number of any write to the object. Undefined if neither the object nor a clone of it exists. */
  get snapSeq(): number | undefined {
    const snapshots = this.#run.context?.info?.snapshots
    return this.exists || snapshots?.clones.length ? (snapshots?.seq ?? 0) : undefined
  }
  async #read(
    op: pb.Op.$Properties,
    perform = this.#readStored ?? this.#perform,
  ): Promise<{ result: pb.OpResult.$Properties; bytes: Uint8Array }> {
    if (!this.#mayRead) this.#refuse()
    this.#mustRun()
    const done = await perform(op, EMPTY_BYTES)
    return { result: done?.result ?? {}, bytes: done?.data[0] ?? EMPTY_BYTES }
  }
  async #write(op: pb.Op.$Properties, data: Uint8Array = EMPTY_BYTES): Promise<void> {
    // The method is declared read-only, so its operation may have been admitted as a read.
    if (!this.#mayWrite) this.#refuse()
    this.#mustRun()
    await this.#perform(op, data)
  }

  /** Reads up to `length` bytes from `offset`. Fails with ENOENT if the object does not exist. */
  async read(offset: number, length: number): Promise<Uint8Array> {
    return length === 0 ? EMPTY_BYTES : (await this.#read({ code: OpCode.read, offset, length })).bytes
  }
  write(data: Uint8Array, offset: number): Promise<void> {
    return this.#write({ code: OpCode.write, offset }, data)
  }
  writeFull(data: Uint8Array): Promise<void> {
    return this.#write({ code: OpCode.writeFull }, data)
  }
  truncate(size: number): Promise<void> {
    return this.#write({ code: OpCode.truncate, offset: size })
  }
  /** Creates the object. Fails with EEXIST if `exclusive` is set and the object already exists. */
  create(exclusive: boolean): Promise<void> {
    return this.#write({ code: OpCode.create, exclusive })
  }
  remove(): Promise<void> {
    return this.#write({ code: OpCode.remove })
  }

  async xattrs(): Promise<Map<string, Uint8Array>> {
    if (!this.isReadable) return fail('ENOENT')
    const { result } = await this.#read({ code: OpCode.getXattrs })
    return new Map((result.pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]))
  }
  /** Returns an extended attribute, or undefined if the attribute or the object does not exist. */
  async xattr(name: string): Promise<Uint8Array | undefined> {
    return this.isReadable ? (await this.xattrs()).get(name) : undefined
  }
  setXattr(name: string, value: Uint8Array): Promise<void> {
    return this.#write({ code: OpCode.setXattr, name, value })
  }
  rmXattr(name: string): Promise<void> {
    return this.#write({ code: OpCode.rmXattr, name })
  }

  /** Returns an omap value, or undefined if the key or the object does not exist. */
  async omapValue(key: string): Promise<Uint8Array | undefined> {
    if (!this.isReadable) return undefined
    const { result } = await this.#read({ code: OpCode.omapGetByKeys, keys: [key] })
    return result.pairs?.[0]?.value ?? (result.pairs?.length ? EMPTY_BYTES : undefined)
  }
  omapSet(pairs: readonly (readonly [string, Uint8Array])[]): Promise<void> {
    return this.#write({ code: OpCode.omapSet, pairs: pairs.map(([key, value]) => ({ key, value })) })
  }
  /**
   * Returns up to 1000 omap pairs, ordered by the UTF-8 bytes of their keys and starting after the key `after`. Fails with ENOENT if the
   * object does not exist.
   */
  async omapPage(range: { after?: string; prefix?: string; max?: number }): Promise<{ pairs: [string, Uint8Array][]; more: boolean }> {
    const { result } = await this.#read({ code: OpCode.omapGet, ...range })
    return { pairs: (result.pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]), more: result.more ?? false }
  }
  async *omapEntries(prefix: string): AsyncGenerator<[string, Uint8Array]> {
    for (let after: string | undefined; ; ) {
      const { pairs, more } = await this.omapPage({ ...(after === undefined ? {} : { after }), prefix })
      yield* pairs
      if (!more) return
      after = pairs.at(-1)?.[0] ?? after
    }
  }
  async omapHeader(): Promise<Uint8Array> {
    const { result } = await this.#read({ code: OpCode.omapGetHeader })
    return result.value ?? EMPTY_BYTES
  }
  /** @internal The header as the operation has changed it so far, even if other reads see the stored object. */
  async latestOmapHeader(): Promise<Uint8Array> {
    return this.exists ? ((await this.#read({ code: OpCode.omapGetHeader }, this.#perform)).result.value ?? EMPTY_BYTES) : EMPTY_BYTES
  }
  omapSetHeader(value: Uint8Array): Promise<void> {
    return this.#write({ code: OpCode.omapSetHeader, value })
  }
  omapClear(): Promise<void> {
    return this.#write({ code: OpCode.omapClear })
  }
  omapRm(keys: readonly string[]): Promise<void> {
    return this.#write({ code: OpCode.omapRm, keys: [...keys] })
  }
  /** @internal Removes the keys with `from` <= key < `until`. */
  omapRmRange(from: string, until: string): Promise<void> {
    return this.#write({ code: OpCode.omapRmRange, after: from, until })
  }
}

/** Decodes a method's input. Fails with EINVAL if it is invalid. */
export function decodeInput<T>(codec: { decode(bytes: Uint8Array): T }, input: Uint8Array): T {
  return unlessMalformed(() => codec.decode(input)) ?? fail('EINVAL')
}
/** Decodes a class's stored state. Throws EIO if it is invalid. */
export function decodeState<T>(codec: { decode(bytes: Uint8Array): T }, what: string, bytes: Uint8Array): T {
  try {
    return codec.decode(bytes)
  } catch (cause) {
    throw new SepiolaError('EIO', `${what} cannot be read`, { cause })
  }
}
