// The JSON reader, which extracts the records that the FROM path selects. Only the records are built, so the enclosing document may have
// any size. If the path matches nothing, the record is MISSING.
import { RECORD_MAX_BYTES, type ReportMemory, recordTooLarge } from '../limits.ts'
import { Name, type WildStep } from '../values/path.ts'
import { Struct, type Value } from '../values/value.ts'
import { type JsonListener, JsonParser } from './json-parser.ts'
import type { RecordReader } from './types.ts'

/** The approximate memory of a token, excluding its text, and of an array of names or values. */
const TOKEN_BYTES = 12
const ARRAY_BYTES = 128
/** Records are built from this much text at a time. */
const SLICE_BYTES = 8 << 10

/** An open object or list on the path to the records. */
interface PathLevel {
  readonly step: WildStep
  /** The name or index of the value that comes next. */
  key: string | number
  hasMatched: boolean
}

function leadsOn({ step, key }: PathLevel): boolean {
  if (typeof key === 'number') return step === '[*]' || step === key
  return step === '.*' || (step instanceof Name && step.matches(key))
}

class RecordBuilder implements JsonListener {
  readonly #records: Value[] = []
  /** Estimated memory of the finished records, and of the record that is being built. */
  #finishedBytes = 0
  #openBytes = 0
  readonly #path: readonly WildStep[]
  readonly #passages: PathLevel[] = []
  /** The open objects and lists of a record; a list has no names. */
  readonly #building: { readonly names: string[] | undefined; readonly values: Value[] }[] = []
  /** The nesting depth within a value that is not on the path. */
  #skipping = 0
  #recordStart = 0

  constructor(path: readonly WildStep[]) {
    this.#path = path
  }

  token(from: number, to: number): void {
    if (this.#building.length === 0) {
      this.#recordStart = from
      this.#openBytes = 0
    } else if (to - this.#recordStart > RECORD_MAX_BYTES) throw recordTooLarge('input')
    this.#openBytes += TOKEN_BYTES + to - from
  }

  get heldBytes(): number {
    return this.#finishedBytes + this.#openBytes
  }

  takeRecords(): Value[] {
    this.#finishedBytes = 0
    return this.#records.splice(0)
  }

  open(isObject: boolean): void {
    const step = this.#path[this.#passages.length]
    this.#openBytes += isObject ? 2 * ARRAY_BYTES : ARRAY_BYTES
    if (!this.#enter()) this.#skipping++
    else if (step === undefined) this.#building.push({ names: isObject ? [] : undefined, values: [] })
    else this.#passages.push({ step, key: isObject ? '' : 0, hasMatched: false })
  }

  name(name: string): void {
    if (this.#building.length > 0) this.#building.at(-1)?.names?.push(name)
    else if (this.#skipping === 0) (this.#passages.at(-1) as PathLevel).key = name
  }

  scalar(value: Value): void {
    if (this.#enter()) this.#add(this.#passages.length === this.#path.length ? value : undefined)
  }

  close(): void {
    const built = this.#building.pop()
    if (built) this.#add(built.names ? new Struct(built.names, built.values) : built.values)
    else if (this.#skipping > 0) this.#skipping--
    else if (!this.#passages.pop()?.hasMatched) this.#add(undefined)
  }

  /** Called at the start of a value. @returns whether it is on the path or in a record. */
  #enter(): boolean {
    if (this.#skipping > 0) return false
    const passage = this.#passages.at(-1)
    if (!passage || this.#building.length > 0) return true
    const isOnPath = leadsOn(passage)
    if (isOnPath && passage.hasMatched && passage.step instanceof Name) throw passage.step.ambiguous()
    passage.hasMatched ||= isOnPath
    if (typeof passage.key === 'number') passage.key++
    return isOnPath
  }

  #add(value: Value): void {
    const siblings = this.#building.at(-1)?.values ?? this.#records
    siblings.push(value)
    if (siblings !== this.#records) return
    this.#finishedBytes += this.#openBytes
    this.#openBytes = 0
  }
}

/** @param path leads from each top-level value to the records. @param offset the position in the object of the first byte to be read. */
export function jsonReader(path: readonly WildStep[], offset: number, hold: ReportMemory): RecordReader {
  const builder = new RecordBuilder(path)
  const parser = new JsonParser(builder, offset)
  function* records(bytes: Buffer, isLast: boolean): Generator<Value> {
    try {
      parser.parse(bytes, isLast)
    } finally {
      hold(builder.heldBytes + parser.pendingBytes)
      // Records are yielded before an error too. A query that reaches its LIMIT with them never sees the error.
      yield* builder.takeRecords()
    }
  }
  function* read(bytes: Buffer): Generator<Value> {
    for (let at = 0; at < bytes.length; ) {
      // A long token is scanned again with every slice.
      const slice = bytes.subarray(at, at + Math.max(SLICE_BYTES, parser.pendingBytes))
      yield* records(slice, false)
      at += slice.length
    }
  }
  return { read, end: () => records(Buffer.alloc(0), true) }
}
