// The command `ceph tell osd.N bench [COUNT [SIZE]]`. It measures the write speed of this OSD's store, without clients, network or
// replication.
import { SepiolaError } from '../../../base/mod.ts'
import type { CommandArgs } from '../../common/pg-command.ts'
import type { ObjectKey } from '../../core/mod.ts'
import type { PgHost } from '../../pg/host.ts'

/** The collection for the benchmark's objects. It exists only during a benchmark. After a crash, the next start removes it. */
export const BENCH = 'bench'

const COUNT_MAX = 16 * 2 ** 30
const SIZE_MAX = 64 << 20
const IN_FLIGHT = 16
/** The time limit, which is shorter than the client's timeout. */
const TIME_MAX_MS = 20_000

function bytes(name: string, given: unknown, fallback: number, max: number): number {
  const n = given === undefined ? fallback : Number(given)
  if (!/^\d{0,15}$/.test(String(given ?? '')) || n < 1 || n > max)
    throw new SepiolaError('EINVAL', `invalid value '${given}' for ${name}: expected a number of bytes from 1 to ${max}`)
  return n
}

const running = new WeakSet<object>()

/** Writes `count` bytes in blocks of `size`, repeatedly overwriting a few objects. @throws SepiolaError EINVAL, EBUSY, ENOSPC. */
export async function bench(osd: Pick<PgHost, 'store' | 'env' | 'disk' | 'look'>, command: CommandArgs): Promise<object> {
  const count = bytes('count', command['count'], 2 ** 30, COUNT_MAX)
  const size = Math.min(count, bytes('size', command['size'], 4 << 20, SIZE_MAX))
  const { store, env, disk } = osd
  if (running.has(store)) throw new SepiolaError('EBUSY', 'a benchmark is already running on this OSD')
  // An overwrite allocates the new data before it frees the old.
  if (!disk.fits(2 * IN_FLIGHT * size))
    throw new SepiolaError('ENOSPC', `not enough free space for ${IN_FLIGHT} benchmark objects of ${size} bytes; use a smaller size`)
  running.add(store)
  try {
    await store.queueTransaction([{ op: 'createCollection', cid: BENCH }])
    const data = env.random.bytes(size)
    const begun = env.clock.monotonic()
    let written = 0
    const writer = async (n: number): Promise<void> => {
      const oid: ObjectKey = { hash: n, namespace: '', name: `bench ${n}`, snap: 0 }
      while (written < count && env.clock.monotonic() - begun < TIME_MAX_MS) {
        const length = Math.min(size, count - written)
        written += length
        await store.queueTransaction([{ op: 'write', cid: BENCH, oid, offset: 0, data: [data.subarray(0, length)] }])
      }
    }
    await Promise.all(Array.from({ length: IN_FLIGHT }, (_, n) => writer(n)))
    const seconds = Math.max(1, env.clock.monotonic() - begun) / 1000
    return {
      bytes_written: written,
      blocksize: size,
      elapsed_sec: seconds,
      bytes_per_sec: written / seconds,
      iops: written / size / seconds,
    }
  } finally {
    running.delete(store)
    await store.queueTransaction([{ op: 'removeCollection', cid: BENCH }])
    osd.look()
  }
}
