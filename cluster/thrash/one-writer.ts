// Workloads with one writer per object, so that the expected content is known exactly. Fixed objects never change, and are read repeatedly
// while their replicas are corrupted on disk. Other objects have snapshots, which must never change.
import { setTimeout as sleep } from 'node:timers/promises'
import { type IoCtx, RadosError } from '../../src/librados/mod.ts'
import { SeededRandom } from './random.ts'
import type { RunStats } from './run-stats.ts'

const TIMEOUT_MS = 90_000
export const FIXED_OBJECTS = 24
/** Identifies the blocks of fixed objects on disk. */
export const FIXED_MARK = 'sepiola thrash fixed object '
const BLOCK = 4096

/** Every 4 KiB block begins with the mark, the object's number and the block's number. */
export function fixedContent(n: number): Uint8Array {
  const bytes = new Uint8Array(BLOCK * (10 + (n % 8)))
  for (let at = 0; at < bytes.length; at += BLOCK) {
    bytes.fill(n * 7 + at / BLOCK, at, at + BLOCK)
    bytes.set(new TextEncoder().encode(`${FIXED_MARK}${n} ${at / BLOCK};`), at)
  }
  return bytes
}
const fixedName = (n: number): string => `fixed-${n}`

export async function writeFixed(io: IoCtx): Promise<void> {
  for (let n = 0; n < FIXED_OBJECTS; n++) await io.writeFull(fixedName(n), fixedContent(n), { timeoutMs: TIMEOUT_MS })
}
export async function readFixed(stats: RunStats, io: IoCtx, n: number): Promise<void> {
  try {
    const read = await stats.timed('rados', `read ${fixedName(n)}`, () => io.read(fixedName(n), { timeoutMs: TIMEOUT_MS }))
    if (Buffer.compare(read, fixedContent(n)) !== 0) stats.violation(`the content of ${fixedName(n)} differs from what was written`)
  } catch (error) {
    if (!(error instanceof RadosError)) throw error
    stats.unknown.rados++
    // A fault may cause a timeout but never another error, because two good replicas always exist.
    if (error.code !== 'ETIMEDOUT') stats.violation(`${fixedName(n)} cannot be read: ${error.code} ${error.message}`)
  }
}
export async function fixedReader(stats: RunStats, io: IoCtx, seed: number, isStopped: () => boolean): Promise<void> {
  const random = new SeededRandom(seed, 'fixed')
  while (!isStopped()) {
    await readFixed(stats, io, random.below(FIXED_OBJECTS))
    await sleep(random.between(20, 150))
  }
}

const OWN_OBJECTS = 4
const SNAPS_MAX = 3

/** A client that writes its own objects, takes snapshots of them, and verifies each object at each snapshot. */
export async function snapshotter(stats: RunStats, pool: IoCtx, seed: number, name: string, isStopped: () => boolean): Promise<void> {
  const random = new SeededRandom(seed, name)
  const options = { timeoutMs: TIMEOUT_MS }
  let seq = 0
  let snaps: { id: number; objects: Map<string, string | null> }[] = []
  /** The contents of the head objects. An object whose last change has an unknown outcome is never used again. */
  const objects = new Map<string, string | null>()
  let made = 0
  const fresh = (): void => void objects.set(`${name}-own-${made++}`, null)
  while (objects.size < OWN_OBJECTS) fresh()
  const writable = (): IoCtx => pool.withSnapContext({ seq, snaps: snaps.map(({ id }) => id) })
  const read = async (io: IoCtx, oid: string): Promise<string | null> => {
    try {
      return new TextDecoder().decode(await io.read(oid, options))
    } catch (error) {
      if ((error as RadosError).code === 'ENOENT') return null
      throw error
    }
  }
  for (let n = 0; !isStopped(); n++) {
    const oid = random.pick([...objects.keys()])
    const roll = random.float()
    try {
      if (roll < 0.4) {
        const value = `${name} ${n} ${'x'.repeat(random.below(20_000))}`
        objects.delete(oid)
        await stats.timed('rados', `write ${oid}`, () => writable().writeFull(oid, new TextEncoder().encode(value), options))
        objects.set(oid, value)
      } else if (roll < 0.45 && objects.get(oid) !== null) {
        objects.delete(oid)
        await stats.timed('rados', `remove ${oid}`, () => writable().remove(oid, options))
        objects.set(oid, null)
      } else if (roll < 0.55) {
        // This client has no write in flight until the id is in its snap context, so the snapshot matches `objects`.
        const id = await stats.timed('rados', 'snapshot', () => pool.createSelfManagedSnap(options))
        seq = id
        snaps = [{ id, objects: new Map(objects) }, ...snaps]
        const oldest = snaps.length > SNAPS_MAX ? snaps.pop() : undefined
        if (oldest) await stats.timed('rados', 'snapshot removal', () => pool.removeSelfManagedSnap(oldest.id, options))
      } else if (roll < 0.8 && snaps.length > 0) {
        const snap = random.pick(snaps)
        const at = random.pick([...snap.objects.keys()])
        const found = await stats.timed('rados', `read ${at} at ${snap.id}`, () => read(pool.withSnap(snap.id), at))
        const expected = snap.objects.get(at) as string | null
        if (found !== expected) stats.violation(`${at} at snapshot ${snap.id} is ${brief(found)}, not ${brief(expected)}`)
      } else {
        const found = await stats.timed('rados', `read ${oid}`, () => read(pool, oid))
        const expected = objects.get(oid) as string | null
        if (found !== expected) stats.violation(`${oid} is ${brief(found)}, not ${brief(expected)}`)
      }
    } catch (error) {
      if (!(error instanceof RadosError)) throw error
      stats.unknown.rados++
    }
    while (objects.size < OWN_OBJECTS) fresh()
    await sleep(random.between(10, 200))
  }
}
const brief = (value: string | null): string => (value === null ? 'absent' : `'${value.slice(0, 40)}' (${value.length} bytes)`)
