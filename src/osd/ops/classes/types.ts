// Object classes (Ceph's cls): methods that run on the primary as a step of an operation, see what its earlier steps did, and whose
// changes take effect with it or not at all. A method fails by throwing a step's error (`fail`); what it changed before that goes too.
import { OpCode, type pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, SepiolaError } from '../../../base/mod.ts'
import type { ObjectContext, WatchRecord } from '../../core/mod.ts'
import type { OpOrigin } from '../op-context.ts'
import { fail, type StepResult } from '../result.ts'

/** What a write gives one of Ceph's clients that asks for it (RETURNVEC): the log then keeps it. A negative `rval` fails the step. */
export class MethodResult {
  readonly rval: number
  readonly output: Uint8Array
  constructor(rval: number, output: Uint8Array) {
    this.rval = rval
    this.output = output
  }
}

/** One that may change the object makes the operation a write, and gives nothing out: a repetition that the log answers could not. */
export type ClassMethod = {
  /** False: it does not read its object, and fails if it tries. */
  readonly read?: boolean
} & (
  | { readonly write: true; readonly run: (object: ClassObject, input: Uint8Array) => Promise<void> | Promise<MethodResult> }
  | { readonly write: false; readonly run: (object: ClassObject, input: Uint8Array) => Promise<Uint8Array> }
)
export type ObjectClass = Readonly<Record<string, ClassMethod>>

/** The running operation, as far as classes need it. */
export interface ClassOpContext {
  readonly exists: boolean
  readonly size: number
  readonly origin: OpOrigin
  readonly context?: ObjectContext
  readonly watched?: { readonly watchers: readonly WatchRecord[] }
}
export type Perform = (op: pb.Op.$Properties, data: Uint8Array) => StepResult | Promise<StepResult>

/** The object as a method sees it (cls_cxx_* of Ceph). */
export class ClassObject {
  readonly #run: ClassOpContext
  readonly #perform: Perform
  readonly #mayWrite: boolean
  readonly #mayRead: boolean

  #ended = false

  constructor(run: ClassOpContext, perform: Perform, mayWrite: boolean, mayRead = true) {
    this.#run = run
    this.#perform = perform
    this.#mayWrite = mayWrite
    this.#mayRead = mayRead
  }

  /** The method has returned: whatever it still wants comes too late. */
  end(): void {
    this.#ended = true
  }
  /** The method does what it was not declared to do. */
  #refuse(): never {
    return fail(this.caller.speaksCeph ? 'EIO' : 'EPERM')
  }
  #mustRun(): void {
    if (this.#ended) fail('ESHUTDOWN')
  }

  get caller(): OpOrigin['caller'] {
    return this.#run.origin.caller
  }
  /** The OSD's clock. */
  get nowMs(): number {
    return this.#run.origin.nowMs
  }
  randomBytes(length: number): Uint8Array {
    return this.#run.origin.random.bytes(length)
  }
  get exists(): boolean {
    return this.#run.exists
  }
  get size(): number {
    return this.#run.size
  }
  get watchers(): readonly WatchRecord[] {
    return this.#run.watched?.watchers ?? []
  }
  /** The newest snapshot that a write of the object knew of; undefined where there is neither the object nor a clone of it. */
  get snapSeq(): number | undefined {
    const snapshots = this.#run.context?.info?.snapshots
    return this.exists || snapshots?.clones.length ? (snapshots?.seq ?? 0) : undefined
  }
  async #read(op: pb.Op.$Properties): Promise<{ result: pb.OpResult.$Properties; bytes: Uint8Array }> {
    if (!this.#mayRead) this.#refuse()
    this.#mustRun()
    const done = await this.#perform(op, EMPTY_BYTES)
    return { result: done?.result ?? {}, bytes: done?.data[0] ?? EMPTY_BYTES }
  }
  async #write(op: pb.Op.$Properties, data: Uint8Array = EMPTY_BYTES): Promise<void> {
    // Declared to read alone: its operation was let in as a read.
    if (!this.#mayWrite) this.#refuse()
    this.#mustRun()
    await this.#perform(op, data)
  }

  /** ENOENT when the object is not there. */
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
  /** EEXIST when it is to be exclusive and the object is there. */
  create(exclusive: boolean): Promise<void> {
    return this.#write({ code: OpCode.create, exclusive })
  }
  remove(): Promise<void> {
    return this.#write({ code: OpCode.remove })
  }

  async xattrs(): Promise<Map<string, Uint8Array>> {
    if (!this.exists) return fail('ENOENT')
    const { result } = await this.#read({ code: OpCode.getXattrs })
    return new Map((result.pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]))
  }
  /** Undefined when it or the object is absent. */
  async xattr(name: string): Promise<Uint8Array | undefined> {
    return this.exists ? (await this.xattrs()).get(name) : undefined
  }
  setXattr(name: string, value: Uint8Array): Promise<void> {
    return this.#write({ code: OpCode.setXattr, name, value })
  }
  rmXattr(name: string): Promise<void> {
    return this.#write({ code: OpCode.rmXattr, name })
  }

  /** Undefined when it or the object is absent. */
  async omapValue(key: string): Promise<Uint8Array | undefined> {
    if (!this.exists) return undefined
    const { result } = await this.#read({ code: OpCode.omapGetByKeys, keys: [key] })
    return result.pairs?.[0]?.value ?? (result.pairs?.length ? EMPTY_BYTES : undefined)
  }
  omapSet(pairs: readonly (readonly [string, Uint8Array])[]): Promise<void> {
    return this.#write({ code: OpCode.omapSet, pairs: pairs.map(([key, value]) => ({ key, value })) })
  }
  /** Keys in the order of their UTF-8 bytes, strictly after one; at most 1000. ENOENT when the object is not there. */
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
  omapSetHeader(value: Uint8Array): Promise<void> {
    return this.#write({ code: OpCode.omapSetHeader, value })
  }
  omapClear(): Promise<void> {
    return this.#write({ code: OpCode.omapClear })
  }
  omapRm(keys: readonly string[]): Promise<void> {
    return this.#write({ code: OpCode.omapRm, keys: [...keys] })
  }
}

/** Reads a method's input; EINVAL when it is none. */
export function decodeInput<T>(codec: { decode(bytes: Uint8Array): T }, input: Uint8Array): T {
  try {
    return codec.decode(input)
  } catch {
    return fail('EINVAL')
  }
}
/** Reads what a class keeps; EIO when it makes no sense. */
export function decodeState<T>(codec: { decode(bytes: Uint8Array): T }, what: string, bytes: Uint8Array): T {
  try {
    return codec.decode(bytes)
  } catch (cause) {
    throw new SepiolaError('EIO', `${what} cannot be read`, { cause })
  }
}
