// Runs histories on a cluster, and records each operation's result and the object's state after it in a form that clusters can agree on.
import { createHash } from 'node:crypto'
import { inspect } from 'node:util'
import { type IoCtx, RadosError, type SnapSet, type SparseData } from '../../src/librados/mod.ts'
import { type CopySource, type DrawnOperation, type DrawnStep, type History, type Reference, SNAP_COUNT } from './generate.ts'

/** For each operation of a history, one line with its result, and one with the resulting state. */
export type Transcript = readonly (readonly [result: string, state: string])[]
type Builder = Record<string, (...args: unknown[]) => unknown>

const CONCURRENT_HISTORIES = 16

/** Shortens bytes and long names. */
export function show(value: unknown): string {
  if (value instanceof Uint8Array)
    return value.length <= 8 ? `<${Buffer.from(value).toString('hex')}>` : `<${value.length} bytes ${digestOf(value)}>`
  if (value instanceof RadosError && value.message.startsWith('Ceph cannot perform')) return 'refused'
  if (value instanceof RadosError) return `${value.code}${value.mismatchOffset === undefined ? '' : ` at ${value.mismatchOffset}`}`
  if (value instanceof Date) return `${value.getTime()} ms`
  if (value instanceof Map || Array.isArray(value)) return `[${[...value].map(show).join(', ')}]`
  if (typeof value !== 'object' || value === null) return inspect(value, { maxStringLength: 24 })
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return `{${fields.map(([name, field]) => `${name}: ${show(field)}`).join(', ')}}`
}
const digestOf = (bytes: Uint8Array): string => createHash('md5').update(bytes).digest('hex').slice(0, 8)

/** Stores differ in which zeros they report as holes, so only the other bytes are compared. */
function withoutZeros({ extents, data }: SparseData): Uint8Array {
  const spread = new Uint8Array(Math.max(0, ...extents.map(({ offset, length }) => offset + length)))
  let at = 0
  for (const { offset, length } of extents) {
    spread.set(data.subarray(at, at + length), offset)
    at += length
  }
  return spread.subarray(0, spread.findLastIndex((byte) => byte !== 0) + 1)
}

const orError = <T>(work: Promise<T>): Promise<T | RadosError> =>
  work.catch((error) => {
    if (error instanceof RadosError) return error
    throw error
  })

class HistoryRun {
  readonly #io: IoCtx
  readonly #snaps: readonly number[]
  readonly #history: History
  /** The last version of each object that a reply had. A removed object keeps it. */
  readonly #versions: number[] = []
  /** Clusters number versions differently, so each version is named by the order in which it was first seen. */
  readonly #seen: number[] = [0]

  constructor(io: IoCtx, snaps: readonly number[], history: History) {
    this.#io = io
    this.#snaps = snaps
    this.#history = history
  }

  async run(): Promise<Transcript> {
    const transcript: [string, string][] = []
    for (const [index, operation] of this.#history.operations.entries()) {
      const result = show(this.#neutral(await orError(this.#perform(operation, index))))
      transcript.push([result, operation.writes ? show(this.#neutral(await this.#state(operation))) : ''])
    }
    return transcript
  }

  async #perform({ writes, object, snapCount, atSnap, steps }: DrawnOperation, index: number): Promise<unknown> {
    const name = this.#history.names[object] as string
    const build = (op: unknown): never => {
      for (const step of steps) this.#add(op as Builder, step)
      return op as never
    }
    if (!writes) return this.#at(atSnap).operateRead(name, build)
    const snaps = this.#snaps.slice(0, snapCount).reverse()
    const io = this.#io.withSnapContext({ seq: snaps[0] ?? 0, snaps })
    const { version } = await io.operate(name, build, { mtime: new Date(1000 * (index + 1) + 1) })
    this.#versions[object] = version
    return { version }
  }
  #add(op: Builder, { method, args, flags }: DrawnStep): void {
    if (method === 'copyFrom') {
      const { object, atSnap, version } = args[0] as CopySource
      op['copyFrom']?.(this.#at(atSnap), this.#history.names[object], { version: version && this.#resolve(version) })
    } else op[method]?.(...(method === 'rollback' || method === 'assertVersion' ? [this.#resolve(args[0] as Reference | number)] : args))
    if (flags.length > 0) op['flags']?.(...flags)
  }
  #resolve(reference: Reference | number): number {
    if (typeof reference === 'number') return reference
    if ('snap' in reference) return this.#snaps[reference.snap] as number
    // Whether a neighbouring version exists depends on the cluster's numbering, so the wrong versions are extremes.
    if (reference.plus !== 0) return reference.plus < 0 ? 1 : 2 ** 40
    return this.#versions[reference.versionOf] ?? 0
  }
  #at(snap: number | undefined): IoCtx {
    return snap === undefined ? this.#io : this.#io.withSnap(this.#snaps[snap] as number)
  }

  #state({ object, snapCount }: DrawnOperation): Promise<unknown[]> {
    const name = this.#history.names[object] as string
    const contents = this.#io.operateRead(name, (op) => op.stat().read().getXattrs().omapGetHeader().omapGet())
    return Promise.all([orError(contents), snapCount > 0 ? orError(this.#io.listSnaps(name)) : undefined])
  }

  /** Replaces versions, snapshot ids and the layout of holes. */
  #neutral(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.#neutral(item))
    if (typeof value !== 'object' || value === null) return value
    // The class `hello` records its caller's address in this xattr.
    if (value instanceof Map) return [...value].filter(([name]) => name !== 'said_by')
    if ('extents' in value) return withoutZeros(value as SparseData)
    if ('version' in value && typeof value.version === 'number') {
      if (!this.#seen.includes(value.version)) this.#seen.push(value.version)
      return { ...value, version: this.#seen.indexOf(value.version) }
    }
    if (!('clones' in value)) return value
    const { seq, clones, headExists } = value as SnapSet
    const indexOf = (id: number): number => this.#snaps.indexOf(id)
    return { seq: indexOf(seq), headExists, clones: clones.map((one) => ({ ...one, id: indexOf(one.id), snaps: one.snaps.map(indexOf) })) }
  }
}

/** The pool must be new and have one PG, within which versions are unique. */
export async function runHistories(io: IoCtx, histories: readonly History[]): Promise<Transcript[]> {
  const snaps: number[] = []
  while (snaps.length < SNAP_COUNT) snaps.push(await io.createSelfManagedSnap())
  // No object of a history gets version 1.
  await io.operate('first', (op) => op.create())
  const transcripts: Transcript[] = []
  const queue = histories.entries()
  const worker = async (): Promise<void> => {
    for (const [index, history] of queue) transcripts[index] = await new HistoryRun(io, snaps, history).run()
  }
  await Promise.all(Array.from({ length: CONCURRENT_HISTORIES }, worker))
  return transcripts
}
