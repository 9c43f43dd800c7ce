// Objects with one writer each, so that what must be there is known exactly: fixed ones that never change, read over and over while bytes of their copies
// are damaged on disk, and ones with snapshots, whose past must stay what it was.
import { type IoCtx, RadosError } from '../../src/librados/mod.ts'
import { SeededRandom } from './random.ts'
import { type RunStats, sleep } from './run-stats.ts'

const TIMEOUT_MS = 90_000
export const FIXED_OBJECTS = 24
/** Blocks of fixed objects are known by it on disk. */
export const FIXED_MARK = 'sepiola thrash fixed object '
const BLOCK = 4096

/** Every 4 KiB block begins with the mark, the object's number and its own. */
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
export async function readFixed(account: RunStats, io: IoCtx, n: number): Promise<void> {
  try {
    const read = await account.timed('rados', `read ${fixedName(n)}`, () => io.read(fixedName(n), { timeoutMs: TIMEOUT_MS }))
    if (Buffer.compare(read, fixedContent(n)) !== 0) account.violation(`${fixedName(n)} has other content than was written`)
  } catch (error) {
    if (!(error instanceof RadosError)) throw error
    account.unknown.rados++
    // Silence is a fault's right, damage is not: two good copies are there at all times.
    if (error.code !== 'ETIMEDOUT') account.violation(`${fixedName(n)} cannot be read: ${error.code} ${error.message}`)
  }
}
export async function fixedReader(account: RunStats, io: IoCtx, seed: number, isStopped: () => boolean): Promise<void> {
  const dice = new SeededRandom(seed, 'fixed')
  while (!isStopped()) {
    await readFixed(account, io, dice.below(FIXED_OBJECTS))
    await sleep(dice.between(20, 150))
  }
}

const OWN_OBJECTS = 4
const SNAPS_MAX = 3

/** One client with objects of its own, its snapshots of them, and what each must be at each. */
export async function snapshotter(account: RunStats, pool: IoCtx, seed: number, name: string, isStopped: () => boolean): Promise<void> {
  const dice = new SeededRandom(seed, name)
  const options = { timeoutMs: TIMEOUT_MS }
  let seq = 0
  let snaps: { id: number; objects: Map<string, string | null> }[] = []
  /** Head contents; an object whose last change has an unknown outcome is left alone for good. */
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
    const oid = dice.pick([...objects.keys()])
    const roll = dice.float()
    try {
      if (roll < 0.4) {
        const value = `${name} ${n} ${'x'.repeat(dice.below(20_000))}`
        objects.delete(oid)
        await account.timed('rados', `write ${oid}`, () => writable().writeFull(oid, new TextEncoder().encode(value), options))
        objects.set(oid, value)
      } else if (roll < 0.45 && objects.get(oid) !== null) {
        objects.delete(oid)
        await account.timed('rados', `remove ${oid}`, () => writable().remove(oid, options))
        objects.set(oid, null)
      } else if (roll < 0.55) {
        // Before the id is in every later context, no write of ours is under way: this is the moment.
        const id = await account.timed('rados', 'snapshot', () => pool.createSelfManagedSnap(options))
        seq = id
        snaps = [{ id, objects: new Map(objects) }, ...snaps]
        const oldest = snaps.length > SNAPS_MAX ? snaps.pop() : undefined
        if (oldest) await account.timed('rados', 'snapshot removal', () => pool.removeSelfManagedSnap(oldest.id, options))
      } else if (roll < 0.8 && snaps.length > 0) {
        const snap = dice.pick(snaps)
        const at = dice.pick([...snap.objects.keys()])
        const found = await account.timed('rados', `read ${at} at ${snap.id}`, () => read(pool.withSnap(snap.id), at))
        const expected = snap.objects.get(at) as string | null
        if (found !== expected) account.violation(`${at} at snapshot ${snap.id} is ${brief(found)}, not ${brief(expected)}`)
      } else {
        const found = await account.timed('rados', `read ${oid}`, () => read(pool, oid))
        const expected = objects.get(oid) as string | null
        if (found !== expected) account.violation(`${oid} is ${brief(found)}, not ${brief(expected)}`)
      }
    } catch (error) {
      if (!(error instanceof RadosError)) throw error
      account.unknown.rados++
    }
    while (objects.size < OWN_OBJECTS) fresh()
    await sleep(dice.between(10, 200))
  }
}
const brief = (value: string | null): string => (value === null ? 'absent' : `'${value.slice(0, 40)}' (${value.length} bytes)`)
