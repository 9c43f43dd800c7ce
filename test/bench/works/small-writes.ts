// A background load of small writes, for measurements during a fault.
import type { Rados } from '../../../src/librados/mod.ts'

/** Of one acknowledged write, by `performance.now()`. */
export interface TimedWrite {
  readonly begun: number
  readonly ended: number
}

/** So many clients write 4 KiB objects, one at a time each, until `during` is over. In the order of their ends. */
export async function writesDuring(rados: Rados, clients: number, during: () => Promise<void>): Promise<TimedWrite[]> {
  const io = await rados.openPool('bench')
  const payload = new Uint8Array(4096).fill(7)
  const writes: TimedWrite[] = []
  let done = false
  const writing = Array.from({ length: clients }, async (_, client) => {
    for (let i = 0; !done; i++) {
      const begun = performance.now()
      await io.writeFull(`small-${client}-${i % 64}`, payload)
      writes.push({ begun, ended: performance.now() })
    }
  })
  try {
    await during()
  } finally {
    done = true
  }
  await Promise.all(writing)
  return writes
}
