// `sepiola locate`: prints the path from a name to each replica of its data. It computes no layout itself. Each module resolves its own
// names and the OSDs report their replicas, so no layout is implemented twice.

import { pgIdString, SepiolaError } from '../base/mod.ts'
import { ITEM_NONE } from '../crush/mod.ts'
import type { IoCtx, ObjectPlacement, Rados } from '../librados/mod.ts'
import { knownUnreadable } from '../librados/unreadable.ts'
import { damageText, type LocateResult, listDamage, locate, type ObjectRange, parseTarget } from '../locate/mod.ts'
import { command } from './common/declaration.ts'

const DEFAULT_OBJECTS_SHOWN = 8
/** Longer than the limit for OSDs, whose error is more exact. */
const MDS_LIMIT_MS = 25_000
/** The maximum number of bytes that a trace reads from one object. */
const TRACE_BYTES_MAX = 4 << 20

interface Hop {
  readonly what: string
  readonly ms: number
}
interface PlacedRange extends ObjectRange {
  readonly placement: ObjectPlacement
  readonly readMs?: number
}

export const locateCommand = command({
  name: 'locate',
  summary: `Shows where data is stored: the indexes and headers that lead to it, its RADOS objects and their extents, their PGs, and each replica.
It also names the known damage in them.
On Ceph, it shows the OSDs of each PG but not the state of their replicas.`,
  description: `NAME has one of these forms:
  s3://BUCKET/KEY[?versionId=ID][+OFFSET]
  rbd:[POOL/]IMAGE[@SNAP][+OFFSET]
  cephfs:/PATH[+OFFSET]
  rados:POOL/OBJECT
+OFFSET selects the RADOS object that holds that byte, and accepts units such as 4M and 1G. An existing name that itself ends in such a suffix
takes precedence.`,
  arguments: { NAME: 'the data to locate' },
  flags: {
    trace: { help: 'also read the objects, and show the time that each step takes' },
    all: { help: 'show all RADOS objects instead of only the first few' },
    fs: { value: 'NAME', help: 'the file system of a cephfs: name (default: the first file system)' },
    namespace: { short: 'N', value: 'NAMESPACE', help: 'the namespace of a rados: name' },
  },
  async run({ args, flags, io, connect }) {
    const text = args[0] as string
    parseTarget(text)
    const rados = await connect()
    rados.limitWaits()
    const options = {
      fs: flags.fs,
      namespace: flags.namespace ?? '',
      shown: flags.all ? Number.MAX_SAFE_INTEGER : DEFAULT_OBJECTS_SHOWN,
    }
    const lookup = (signal: AbortSignal) => locate(rados, text, { ...options, signal })
    const found = await (text.startsWith('cephfs:') ? unlessMdsIsSilent(rados, io.signal, lookup) : lookup(io.signal))
    try {
      const hops = flags.trace ? await trace(rados, found) : undefined
      const ranges = flags.all ? found.objects : found.objects.slice(0, DEFAULT_OBJECTS_SHOWN)
      const shown: PlacedRange[] = []
      for (const range of ranges) shown.push(await describeRange(rados, range, flags.trace ?? false, io.signal))
      const damage = await damageOf(rados, found, found.target.kind === 'rados', io.signal)
      io.out(
        io.format === 'plain'
          ? plain(rados, found, shown, hops) + damage.map((line, i) => `${i === 0 ? '\n' : ''}damaged: ${line}\n`).join('')
          : `${JSON.stringify({ ...json(rados, found, shown, hops), ...(damage.length > 0 ? { damage } : {}) }, undefined, io.format === 'json' ? 0 : 2)}\n`,
      )
      return 0
    } finally {
      await found.close?.()
    }
  },
})

/** Describes the known damage in the objects that were found. @param isRados whether to name the S3 object, file or image that is affected. */
async function damageOf(rados: Rados, { name, objects }: LocateResult, isRados: boolean, signal: AbortSignal): Promise<string[]> {
  const keyOf = (pgid: string, { namespace, oid }: Pick<ObjectRange, 'namespace' | 'oid'>): string => JSON.stringify([pgid, namespace, oid])
  const placed = objects.map((range) => ({ range, pgid: pgIdString(rados.locate(range.pool, range.oid, range.namespace).pg) }))
  const pgids = new Set(placed.map(({ pgid }) => pgid))
  const known = (await knownUnreadable(rados, signal, (pgid) => pgids.has(pgid))).filter(({ snap }) => snap === 0)
  const states = new Map(known.map((object) => [keyOf(object.pgid, object), object.state]))
  const damaged = placed.filter(({ pgid, range }) => range.snap === 0 && states.has(keyOf(pgid, range)))
  if (!isRados || damaged.length === 0)
    return damaged.map(
      ({ pgid, range }) =>
        `${name}  ${states.get(keyOf(pgid, range))}: in bytes ${range.at} to ${range.at + range.length}, object ${range.oid}`,
    )
  const keys = new Set(damaged.map(({ pgid, range }) => keyOf(pgid, range)))
  const { damage } = await listDamage(rados, { signal, only: (object) => keys.has(keyOf(object.pgid, object)) })
  return damage.map((entry) => `${entry.name}  ${damageText(entry)}`)
}

/** A file system call waits for a metadata server indefinitely. @throws SepiolaError ETIMEDOUT. */
function unlessMdsIsSilent<T>(rados: Rados, signal: AbortSignal, lookup: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const late = new AbortController()
  return new Promise((resolve, reject) => {
    const timer = rados.env.timers.after(MDS_LIMIT_MS, () => {
      late.abort(new SepiolaError('ETIMEDOUT', "timed out waiting for the metadata server; run 'sepiola fs status' to see its state"))
      reject(late.signal.reason)
    })
    void lookup(AbortSignal.any([signal, late.signal]))
      .then(resolve, reject)
      .finally(() => timer.cancel())
  })
}

async function timed(rados: Rados, run: () => Promise<unknown>): Promise<number> {
  const began = rados.env.clock.monotonic()
  await run()
  return rados.env.clock.monotonic() - began
}
async function trace(rados: Rados, { steps }: LocateResult): Promise<Hop[]> {
  const hops: Hop[] = []
  for (const { what, run } of steps) if (run) hops.push({ what, ms: await timed(rados, run) })
  return hops
}

async function describeRange(rados: Rados, range: ObjectRange, read: boolean, signal: AbortSignal): Promise<PlacedRange> {
  const { pool, namespace, oid, snap, offset, length, absent } = range
  // Ceph's OSDs do not report the state of a replica.
  const placement: ObjectPlacement =
    rados.protocol === 'ceph'
      ? { ...rados.locate(pool, oid, namespace), pool, oid, namespace, snap, hash: rados.osdMap.objectHash(oid, namespace), copies: [] }
      : await rados.describeObject(pool, oid, { namespace, snap, signal })
  if (!read || absent || length === 0) return { ...range, placement }
  const io: IoCtx = await rados.openPool(pool, { namespace })
  const bytes = Math.min(length, TRACE_BYTES_MAX)
  const readMs = await timed(rados, async () => {
    try {
      await (snap === 0 ? io : io.withSnap(snap)).read(oid, { offset, length: bytes, signal })
    } catch (error) {
      // A hole in a sparse file has no object.
      if (!(error instanceof SepiolaError) || error.code !== 'ENOENT') throw error
    }
  })
  return { ...range, placement, readMs }
}

const hex = (hash: number): string => `0x${hash.toString(16).padStart(8, '0')}`
const ms = (value: number): string => `${value.toFixed(2)} ms`
const pgName = ({ pg }: ObjectPlacement): string => `${pg.pool}.${pg.seed.toString(16)}`

function json(
  rados: Rados,
  { name, size, steps, count }: LocateResult,
  shown: readonly PlacedRange[],
  hops: readonly Hop[] | undefined,
): object {
  return {
    name,
    size,
    osdmap_epoch: rados.osdMap.epoch,
    steps: steps.map(({ what, text, details }) => ({ step: what, text, ...details })),
    num_objects: count,
    objects: shown.map(({ placement, readMs, at, of, absent, ...range }) => ({
      ...range,
      at,
      ...(of === undefined ? {} : { image: of }),
      absent: absent ?? false,
      hash: hex(placement.hash),
      pgid: pgName(placement),
      up: placement.up,
      up_primary: placement.upPrimary,
      acting: placement.acting,
      acting_primary: placement.actingPrimary,
      copies: placement.copies.map(({ pgState, ...copy }) => ({ ...copy, ...(pgState === undefined ? {} : { pg_state: pgState }) })),
      ...(readMs === undefined ? {} : { read_ms: readMs }),
    })),
    ...(hops ? { trace: hops.map(({ what, ms: took }) => ({ step: what, ms: took })) } : {}),
  }
}

function plain(rados: Rados, found: LocateResult, shown: readonly PlacedRange[], hops: readonly Hop[] | undefined): string {
  const { name, size, steps } = found
  const lines = [`${name}   ${size} bytes`, '']
  let timeAt = 0
  for (const [i, { what, text, run }] of steps.entries()) {
    const took = hops && run ? `   ${ms((hops[timeAt++] as Hop).ms)}` : ''
    lines.push(`${String(i + 1).padStart(2)}  ${what.padEnd(10)}  ${text}${took}`)
  }
  const count = found.count
  lines.push(
    `${String(steps.length + 1).padStart(2)}  ${'objects'.padEnd(10)}  ${count === 0 ? 'none: the size is 0' : `${count} range${count === 1 ? '' : 's'} of RADOS objects, placed by OSDMap epoch ${rados.osdMap.epoch}`}`,
  )
  for (const one of shown) lines.push('', ...objectLines(rados, one))
  if (shown.length < count) lines.push('', `    ... and ${count - shown.length} more; use --all to show them`)
  return `${lines.join('\n')}\n`
}

function objectLines(rados: Rados, { placement, ...range }: PlacedRange): string[] {
  const { pool, namespace, oid, snap, offset, length, at, of, absent, readMs } = range
  const where = `${pool}/${namespace === '' ? '' : `${namespace}/`}${oid}${snap === 0 ? '' : ` at snapshot ${snap}`}`
  const pgNum = rados.osdMap.pools.get(placement.pg.pool)?.pgNum ?? 0
  const osds = (list: readonly number[]): string => `[${list.map((osd) => (osd === ITEM_NONE ? 'none' : osd)).join(',')}]`
  const rows = placement.copies.map(({ osd, role, state, version, need, size, pgState, clone }) => {
    const what = [
      `osd.${osd}`.padEnd(7),
      role.padEnd(8),
      state.padEnd(9),
      (version ?? '-').padEnd(10),
      size === undefined ? '' : `${size} bytes`,
      snap === 0 || clone === undefined ? '' : clone === 0 ? 'in the head' : `in clone ${clone}`,
      need === undefined ? '' : `needs ${need}`,
      pgState ?? '',
    ]
    return `        ${what.filter((word) => word !== '').join('  ')}`.trimEnd()
  })
  return [
    `    bytes ${at} to ${at + length}${of === undefined ? '' : ` from parent ${of}`}`,
    `      ${where}  [${offset}, ${offset + length})${absent ? '  does not exist' : ''}${readMs === undefined ? '' : `   read in ${ms(readMs)}`}`,
    `      hash ${hex(placement.hash)} -> PG ${pgName(placement)} of ${pgNum} -> up ${osds(placement.up)} acting ${osds(placement.acting)} primary ${placement.actingPrimary < 0 ? 'none' : `osd.${placement.actingPrimary}`}`,
    ...rows,
  ]
}
