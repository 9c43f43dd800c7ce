// Resolves a name with the code of `sepiola locate`, and caches the result as a fallback for later timeouts.
import { SepiolaError } from '../../../src/base/mod.ts'
import { isCode, type Rados } from '../../../src/librados/mod.ts'
import { type LocateResult, locate, type ObjectRange, resolveTarget, type Step } from '../../../src/locate/mod.ts'
import type { DataObject, DataPath, Lookup, LookupQuery, LookupStep, StepKind } from '../../contract/follow.ts'
import type { LookupConnections, LookupTimeoutError } from './connections.ts'

const REMEMBERED_MAX = 64
/** The number of objects per page. With parent images and wide stripes, the limit is OBJECTS_MAX. */
const PAGE = 8
const OBJECTS_MAX = 48
const HOLE_TIMEOUT_MS = 500

export class Lookups {
  readonly #visits: LookupConnections
  /** The oldest first. */
  readonly #remembered = new Map<string, DataPath>()

  constructor(visits: LookupConnections) {
    this.#visits = visits
  }

  async find(question: LookupQuery, patienceMs: number): Promise<Lookup> {
    const key = JSON.stringify([question.name, question.byte, question.namespace])
    try {
      const way = await this.#visits.run(question.name, patienceMs, (rados, signal) => dataPathOf(rados, question, signal))
      this.#remembered.delete(key)
      this.#remembered.set(key, way)
      for (const old of [...this.#remembered.keys()].slice(0, -REMEMBERED_MAX)) this.#remembered.delete(old)
      return { way }
    } catch (error) {
      const { code, syscall, at } = error as Partial<LookupTimeoutError> & { syscall?: string }
      // ESHUTDOWN means that no monitor is running.
      if (code === 'ETIMEDOUT' || code === 'ESHUTDOWN') return { way: this.#remembered.get(key), stuck: { at } }
      if (code === 'ENOENT') this.#remembered.delete(key)
      if (code === 'ENOENT' && syscall === 'mount')
        throw new SepiolaError(code, 'this cluster has no file system; add a metadata server to create one')
      throw error
    }
  }
}

async function dataPathOf(rados: Rados, question: LookupQuery, signal: AbortSignal): Promise<DataPath> {
  const options = { fs: undefined, namespace: question.namespace ?? '', signal, shown: PAGE }
  const { target, ...first } = await locate(rados, question.name, options)
  await first.close?.()
  const { name, size } = first
  const named = target.kind === 'rados' ? undefined : target.offset
  const byte = question.byte ?? named ?? 0
  if (byte > 0 && byte >= size) throw new SepiolaError('EINVAL', `byte ${byte} is beyond the end of ${name}, which has ${size} bytes`)

  let found: LocateResult = first
  const from = pageStart(first.steps, byte)
  if (target.kind !== 'rados' && (named !== undefined || from > 0)) {
    found = await resolveTarget(rados, { ...target, offset: undefined }, { ...options, from })
    await found.close?.()
  }
  const ranges = target.kind === 's3' ? pageAround(found.objects, byte) : found.objects
  const start = ranges[0]?.at ?? 0
  const end = ranges.reduce((most, { at, length }) => Math.max(most, at + length), 0)
  const objects = objectsOf(ranges, byte)
  const steps: LookupStep[] = []
  for (const step of found.steps) steps.push(await timedStep(rados, step, target.kind === 'rbd' ? (ranges[0]?.namespace ?? '') : ''))
  return {
    door: target.kind,
    name,
    size,
    byte,
    steps,
    objects: target.kind === 'cephfs' ? await Promise.all(objects.map((object) => withHole(rados, object))) : objects,
    count: found.count,
    earlier: start > 0 ? start - 1 : undefined,
    later: end > 0 && end < size ? end : undefined,
  }
}

/** For an image or file, returns the first byte of the page of objects that contains `byte`. A page consists of whole object sets. */
function pageStart(steps: readonly Step[], byte: number): number {
  const layout = steps.find(({ details }) => 'object_size' in details)?.details
  if (!layout) return 0
  const stripes = Number(layout['stripe_count'])
  return byte - (byte % (Math.ceil(PAGE / stripes) * stripes * Number(layout['object_size'])))
}

const holds = ({ at, length }: ObjectRange, byte: number): boolean => byte >= at && byte < at + length

function pageAround(ranges: readonly ObjectRange[], byte: number): ObjectRange[] {
  const index = Math.max(
    0,
    ranges.findIndex((range) => holds(range, byte)),
  )
  const first = index - (index % PAGE)
  return ranges.slice(first, first + PAGE)
}

/** Groups ranges by object. A striped object has many ranges. */
function objectsOf(ranges: readonly ObjectRange[], byte: number): DataObject[] {
  const objects = [...Map.groupBy(ranges, ({ pool, oid }) => `${pool}/${oid}`).values()].map((own): DataObject => {
    const { pool, namespace, oid, snap, offset, at, absent = false, of } = own[0] as ObjectRange
    const holder = own.find((range) => holds(range, byte))
    return {
      spot: { pool, namespace, oid, snap, offset: holder ? holder.offset + byte - holder.at : offset },
      at,
      bytes: own.reduce((sum, { length }) => sum + length, 0),
      hasByte: holder !== undefined,
      isAbsent: absent,
      parent: of,
    }
  })
  return objects.filter(({ hasByte }, i) => hasByte || i < OBJECTS_MAX)
}

/** Checks whether the object exists, because an inode does not record holes. If its PG does not respond, the object is assumed to exist. */
async function withHole(rados: Rados, object: DataObject): Promise<DataObject> {
  const { pool, namespace, oid, snap } = object.spot
  const io = (await rados.openPool(pool, { namespace })).withSnap(snap)
  return io.stat(oid, { timeoutMs: HOLE_TIMEOUT_MS }).then(
    () => object,
    (error) => ({ ...object, isAbsent: isCode(error, 'ENOENT') }),
  )
}

async function timedStep({ env }: Rados, { what, details, run }: Step, imageNamespace: string): Promise<LookupStep> {
  const step = { what: what as StepKind, details }
  if (!run) return step
  const began = env.clock.monotonic()
  await run()
  const { pool, oid, namespace = imageNamespace } = details as { pool: string; oid: string; namespace?: string }
  return { ...step, spot: { pool, namespace, oid, snap: 0, offset: 0 }, ms: env.clock.monotonic() - began }
}
