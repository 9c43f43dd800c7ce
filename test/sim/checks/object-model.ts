// The checker's model of a RADOS object: its data, xattrs, omap and version, at the head and at snapshots, under atomic compound
// operations.
import { xxh64 } from '../../../src/base/mod.ts'
import { RadosError, type SnapContext } from '../../../src/librados/mod.ts'
import { type AnyIo, addition, type TimeoutOptions, type Writes } from '../clients/common-api.ts'
import type { Model, Operation } from './linearizability.ts'

export type Step =
  | { readonly op: 'writeFull' | 'append'; readonly data: string }
  | { readonly op: 'write'; readonly data: string; readonly offset: number }
  | { readonly op: 'truncate'; readonly size: number }
  | { readonly op: 'zero'; readonly offset: number; readonly length: number }
  | { readonly op: 'remove' | 'omapClear' | 'assertExists' | 'createExclusive' | 'create' }
  | { readonly op: 'setXattr'; readonly name: string; readonly value: string }
  | { readonly op: 'rmXattr'; readonly name: string }
  | { readonly op: 'omapSet'; readonly key: string; readonly value: string }
  | { readonly op: 'omapRm'; readonly key: string }
  | { readonly op: 'xattrIs'; readonly name: string; readonly value: string }
  | { readonly op: 'rollback'; readonly snap: number }
  | { readonly op: 'writeSame'; readonly data: string; readonly offset: number; readonly times: number }
  /** A guard: the bytes at `offset` must equal `data`. */
  | { readonly op: 'cmpExt'; readonly data: string; readonly offset: number }
  | { readonly op: 'omapCmp'; readonly key: string; readonly value: string }
  | { readonly op: 'omapRmRange'; readonly from: string; readonly to: string }
  | { readonly op: 'omapSetHeader'; readonly value: string }
  /** Class numops: adds to the number under 'n'. */
  | { readonly op: 'addNumber'; readonly value: number }

export interface Content {
  readonly data: string
  readonly xattrs: Readonly<Record<string, string>>
  readonly omap: Readonly<Record<string, string>>
  /** Undefined if the read did not request it. */
  readonly header?: string | undefined
  /** Undefined after a write that got no reply. */
  readonly version: number | undefined
}
export type Input =
  /**
   * `byCeph` selects Ceph's rules: a create, truncate or rollback that changes nothing still creates a version, and zeroing up to the end
   * truncates the object.
   */
  | { readonly kind: 'write'; readonly steps: readonly Step[]; readonly context?: SnapContext; readonly byCeph?: boolean }
  /** `sparse` reads by extents, and also reads the omap header. */
  | { readonly kind: 'read'; readonly snap?: number; readonly sparse?: boolean }
/** For a write, its version or its error code. For a read, the content, or null for ENOENT. */
export type Output = { readonly version: number } | { readonly failed: string } | { readonly read: Content | null }
export type ObjectOperation = Operation<Input, Output>

const GUARDED = new Set(['ENOENT', 'EEXIST', 'ECANCELED', 'ENODATA'])
const NUL = '\0'

type Draft = { data: string; xattrs: Record<string, string>; omap: Record<string, string>; header: string; version: undefined } | null
const draftOf = (content: Content | null): Draft =>
  content && {
    data: content.data,
    xattrs: { ...content.xattrs },
    omap: { ...content.omap },
    header: content.header ?? '',
    version: undefined,
  }
const over = (data: string, piece: string, offset: number): string =>
  data.slice(0, offset).padEnd(offset, NUL) + piece + data.slice(offset + piece.length)

/**
 * Returns the object after the steps and whether they changed it, or the error code if they fail, in which case nothing changes. `at`
 * returns the object at a snapshot. With `isWhiteout`, the object is a removed head whose record is kept for its clones.
 */
function applySteps(
  before: Content | null,
  { steps, byCeph }: Input & { kind: 'write' },
  at: (snap: number) => Content | null,
  isWhiteout: boolean,
): { content: Content | null; changed: boolean } | string {
  let changed = false
  let now = draftOf(before)
  for (const step of steps) {
    if (step.op === 'assertExists') {
      if (!now) return 'ENOENT'
      continue
    }
    if (step.op === 'xattrIs') {
      if (!now && !isWhiteout) return 'ENOENT'
      if ((now?.xattrs[step.name] ?? '') !== step.value) return 'ECANCELED'
      continue
    }
    if (step.op === 'cmpExt') {
      const have = (now?.data ?? '').slice(step.offset, step.offset + step.data.length).padEnd(step.data.length, NUL)
      if (have !== step.data) return 'ECANCELED'
      continue
    }
    if (step.op === 'omapCmp') {
      if (!now) return 'ENOENT'
      if ((now.omap[step.key] ?? '') !== step.value) return 'ECANCELED'
      continue
    }
    if (step.op === 'rollback') {
      const then = at(step.snap)
      // A rollback to the current state undoes the earlier steps of this operation.
      if (then !== null && then === before) changed = byCeph === true
      else if (then !== null || now !== null) changed = true
      now = draftOf(then)
      continue
    }
    if (step.op === 'createExclusive' && now) return 'EEXIST'
    if (step.op === 'remove') {
      if (!now) return 'ENOENT'
      now = null
      changed = true
      continue
    }
    if (now && !byCeph && (step.op === 'create' || (step.op === 'truncate' && step.size === now.data.length))) continue
    if (step.op === 'zero' && (!now || step.offset >= now.data.length)) continue
    if (!now && (step.op === 'rmXattr' || step.op === 'omapRm' || step.op === 'omapClear' || step.op === 'omapRmRange')) return 'ENOENT'
    now ??= { data: '', xattrs: {}, omap: {}, header: '', version: undefined }
    changed = true
    switch (step.op) {
      case 'writeFull':
        now.data = step.data
        break
      case 'append':
        now.data += step.data
        break
      case 'write':
        now.data = over(now.data, step.data, step.offset)
        break
      case 'writeSame':
        now.data = over(now.data, step.data.repeat(step.times), step.offset)
        break
      case 'truncate':
        now.data = now.data.slice(0, step.size).padEnd(step.size, NUL)
        break
      case 'zero': {
        const end = Math.min(step.offset + step.length, now.data.length)
        const zeros = byCeph && end === now.data.length ? 0 : end - step.offset
        now.data = now.data.slice(0, step.offset) + NUL.repeat(zeros) + now.data.slice(end)
        break
      }
      case 'setXattr':
        now.xattrs[step.name] = step.value
        break
      case 'rmXattr':
        delete now.xattrs[step.name]
        break
      case 'omapSet':
        now.omap[step.key] = step.value
        break
      case 'omapRm':
        delete now.omap[step.key]
        break
      case 'omapClear':
        now.omap = {}
        now.header = ''
        break
      case 'omapRmRange':
        for (const key of Object.keys(now.omap)) if (key >= step.from && key < step.to) delete now.omap[key]
        break
      case 'omapSetHeader':
        now.header = step.value
        break
      case 'addNumber':
        now.omap['n'] = String(Number(now.omap['n'] ?? 0) + step.value)
        break
    }
  }
  return { content: changed ? now : before, changed }
}

const sorted = (record: Readonly<Record<string, string>>): string =>
  Object.keys(record)
    .sort()
    .map((key) => `${key}=${record[key]}`)
    .join(',')
const latin1 = (s: string): Uint8Array => new Uint8Array(Buffer.from(s, 'latin1'))
const short = (data: string): string => (data.length < 100 ? data : `${data.length} ${xxh64(Buffer.from(data, 'latin1')).toString(36)}`)
const text = (content: Content | null): string =>
  content ? `${content.data}|${sorted(content.xattrs)}|${sorted(content.omap)}${content.header ? `|${content.header}` : ''}` : '-'
/** Compares the result of a read with the content. The header is ignored if the read did not request it. */
const agrees = (read: Content | null, content: Content | null): boolean =>
  text(read) === text(read && content && read.header === undefined ? { ...content, header: undefined } : content)

/** The content of an object at a snapshot. It is `unknown` if a stale snap context leaves it undetermined. */
type SnapshotContent = Content | null | 'unknown'
export interface ObjectState {
  readonly head: Content | null
  /** The sequence number of the newest snap context that the object was written under. */
  readonly seq: number
  /** The lower bound of `seq`. An object without a head starts from scratch once all its clones are trimmed. */
  readonly low: number
  readonly clones: ReadonlyMap<number, SnapshotContent>
  /** The object was rolled back to unknown content, so every later result is accepted. */
  readonly wild?: boolean
}

/** Returns the content at a snapshot, or `unknown` if that depends on the progress of snap trimming. */
function kept(state: ObjectState, snap: number): SnapshotContent | 'head' {
  if (snap > state.seq) return 'head'
  const clone = state.clones.get(snap)
  return clone === undefined ? (snap > state.low ? 'unknown' : null) : clone
}
function afterWrite(state: ObjectState, head: Content | null, { seq, snaps }: SnapContext, removed: ReadonlySet<number>): ObjectState {
  const clones = new Map(state.clones)
  if (state.head)
    for (const snap of snaps) if (snap > state.low && !clones.has(snap)) clones.set(snap, snap > state.seq ? state.head : 'unknown')
  const top = Math.max(state.seq, seq)
  if (head) return { head, seq: top, low: Math.max(state.low, seq), clones }
  // The record of a deleted object lasts only as long as it has clones.
  if (clones.size === 0) return { head, seq: 0, low: 0, clones }
  const lasting = [...clones].some(([snap, content]) => content !== 'unknown' && !removed.has(snap))
  return { head, seq: top, low: lasting ? Math.max(state.low, seq) : 0, clones }
}

const NO_CONTEXT: SnapContext = { seq: 0, snaps: [] }
const keys = new WeakMap<Content, string>()
/** Cached, because the search visits the same contents many times. */
function keyOf(content: Content): string {
  const known = keys.get(content)
  if (known !== undefined) return known
  const key = `${text({ ...content, data: short(content.data) })}|${content.version ?? ''}`
  keys.set(content, key)
  return key
}

/** `removed` holds the snapshots whose removal was started at any time during the run. */
export const snapshotModel = (removed: ReadonlySet<number>): Model<ObjectState, Input, Output> => ({
  initial: { head: null, seq: 0, low: 0, clones: new Map() },
  key({ head, seq, low, clones, wild }) {
    if (wild) return 'wild'
    const one = (content: SnapshotContent): string => (content === 'unknown' ? '?' : content === null ? '-' : keyOf(content))
    const at = [...clones].map(([snap, content]) => `@${snap}:${one(content)}`).sort()
    return `${one(head)}${seq === 0 ? '' : ` ${seq} ${low}`}${at.join('')}`
  },
  apply(state, input, output) {
    if (state.wild) return { state }
    if (input.kind === 'read') {
      if (!output) return { state }
      if (!('read' in output)) return undefined
      const { read } = output
      const found = input.snap === undefined ? 'head' : kept(state, input.snap)
      if (input.snap !== undefined && removed.has(input.snap) && read === null) return { state }
      if (found === 'unknown') return { state }
      const content = found === 'head' ? state.head : found
      if (!agrees(read, content)) return undefined
      if (read && content?.version !== undefined && read.version !== content.version) return undefined
      // The read reveals the version of a write that got no reply.
      return found === 'head' && read && content?.version === undefined
        ? { state: { ...state, head: { ...read, header: content?.header } } }
        : { state }
    }
    const context = input.context ?? NO_CONTEXT
    const back = input.steps.find((step) => step.op === 'rollback')
    // This happens only to an object that was deleted and re-created under stale snap contexts.
    if (back && kept(state, back.snap) === 'unknown') return { state: { ...state, wild: true } }
    if (output && 'failed' in output && output.failed === 'ENOENT' && back && removed.has(back.snap)) return { state }
    const at = (snap: number): Content | null => {
      const found = kept(state, snap)
      return found === 'head' || found === 'unknown' ? state.head : found
    }
    // Ceph compares the xattrs of a removed head until its clones are trimmed. ENOENT shows that they have been.
    const isTrimmed = output !== undefined && 'failed' in output && output.failed === 'ENOENT'
    const next = applySteps(state.head, input, at, input.byCeph === true && state.clones.size > 0 && !isTrimmed)
    if (typeof next === 'string') return !output || ('failed' in output && output.failed === next) ? { state } : undefined
    if (output && !('version' in output)) return undefined
    const version = output?.version
    const { content, changed } = next
    if (changed) return { state: afterWrite(state, content && { ...content, version }, context, removed) }
    if (version === undefined || !content) return { state }
    return content.version !== undefined && content.version !== version ? undefined : { state: { ...state, head: { ...content, version } } }
  },
})

const fromLatin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')

function build(io: AnyIo, op: Writes, step: Step): void {
  switch (step.op) {
    case 'writeFull':
      op.writeFull(latin1(step.data))
      break
    case 'append':
      op.append(latin1(step.data))
      break
    case 'write':
      op.write(latin1(step.data), step.offset)
      break
    case 'truncate':
      op.truncate(step.size)
      break
    case 'zero':
      op.zero(step.offset, step.length)
      break
    case 'remove':
      op.remove()
      break
    case 'omapClear':
      op.omapClear()
      break
    case 'assertExists':
      op.assertExists()
      break
    case 'create':
      op.create()
      break
    case 'createExclusive':
      op.create({ exclusive: true })
      break
    case 'setXattr':
      op.setXattr(step.name, step.value)
      break
    case 'rmXattr':
      op.rmXattr(step.name)
      break
    case 'omapSet':
      op.omapSet([[step.key, step.value]])
      break
    case 'omapRm':
      op.omapRmKeys([step.key])
      break
    case 'rollback':
      op.rollback(step.snap)
      break
    case 'writeSame':
      op.writeSame(latin1(step.data), step.offset, step.data.length * step.times)
      break
    case 'cmpExt':
      op.cmpExt(latin1(step.data), step.offset)
      break
    case 'omapCmp':
      op.omapCmp(step.key, 'eq', step.value)
      break
    case 'omapRmRange':
      op.omapRmRange(step.from, step.to)
      break
    case 'omapSetHeader':
      op.omapSetHeader(latin1(step.value))
      break
    case 'addNumber':
      op.exec('numops', 'add', addition(io, 'n', String(step.value)))
      break
    case 'xattrIs':
      op.cmpXattr(step.name, 'eq', step.value)
      break
  }
}

async function sparse(io: AnyIo, oid: string): Promise<Content> {
  const [stat, { extents, data }, xattrs, omap, header] = await io.operateRead(oid, (op) =>
    op.stat().sparseRead().getXattrs().omapGet({ max: 1000 }).omapGetHeader(),
  )
  const bytes = new Uint8Array(stat.size)
  let at = 0
  for (const { offset, length } of extents) {
    bytes.set(data.subarray(at, at + length), offset)
    at += length
  }
  return {
    data: fromLatin1(bytes),
    xattrs: Object.fromEntries([...xattrs].map(([name, value]) => [name, fromLatin1(value)])),
    omap: Object.fromEntries(omap.entries.map(([key, value]) => [key, fromLatin1(value)])),
    header: fromLatin1(header),
    version: stat.version,
  }
}

/** Runs the operation on the cluster. @throws any error that the model does not define, in which case the outcome is unknown. */
export async function perform(pool: AnyIo, oid: string, input: Input, options: TimeoutOptions = {}): Promise<Output> {
  try {
    if (input.kind === 'write') {
      const io = input.context ? pool.withSnapContext(input.context) : pool
      const { version } = await io.operate(
        oid,
        (op) => {
          for (const step of input.steps) build(io, op, step)
        },
        options,
      )
      return { version }
    }
    const io = input.snap === undefined ? pool : pool.withSnap(input.snap)
    if (input.sparse) return { read: await sparse(io, oid) }
    const [stat, data, xattrs, omap] = await io.operateRead(oid, (op) => op.stat().read().getXattrs().omapGet({ max: 1000 }))
    if (stat.size !== data.length) throw new Error(`stat reports ${stat.size} bytes, but the read returned ${data.length}`)
    return {
      read: {
        data: fromLatin1(data),
        xattrs: Object.fromEntries([...xattrs].map(([name, value]) => [name, fromLatin1(value)])),
        omap: Object.fromEntries(omap.entries.map(([key, value]) => [key, fromLatin1(value)])),
        version: stat.version,
      },
    }
  } catch (error) {
    if (!(error instanceof RadosError) || !GUARDED.has(error.code)) throw error
    if (input.kind === 'write') return { failed: error.code }
    if (error.code !== 'ENOENT') throw error
    return { read: null }
  }
}

const show = (s: string): string => (s.length > 60 ? `${show(s.slice(0, 40))}..(${s.length} bytes)` : s.replaceAll(NUL, '.'))
export function describeOperations(history: readonly ObjectOperation[]): string {
  return [...history]
    .sort((a, b) => a.call - b.call)
    .map(({ client, input, output, call, return: end }) => {
      const what =
        input.kind === 'read'
          ? `read${input.snap === undefined ? '' : `@${input.snap}`}`
          : input.steps
              .map((step) =>
                Object.values(step)
                  .map((v) => show(String(v)))
                  .join(' '),
              )
              .join('; ') + (input.context ? ` under ${input.context.seq}:[${input.context.snaps}]` : '')
      const result = !output
        ? 'unknown'
        : 'failed' in output
          ? output.failed
          : 'read' in output
            ? output.read && `v${output.read.version} ${show(output.read.data)}|${sorted(output.read.xattrs)}|${sorted(output.read.omap)}`
            : `v${output.version}`
      return `${call.toFixed(3)}..${output ? end.toFixed(3) : '?'} ${client} ${what} -> ${result}`
    })
    .join('\n')
}
