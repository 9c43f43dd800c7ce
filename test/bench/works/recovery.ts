// Measures recovery from the loss of an OSD: four OSDs with 1,000 objects of 1 MiB, of which one is killed and marked out.
import { Rados } from '../../../src/librados/mod.ts'
import { sleep } from '../cpu.ts'
import { withOwnCluster } from '../sides/sepiola-cluster.ts'
import type { Work } from './work.ts'

export const OBJECTS = 1000
const WRITERS = 16
const POLL_MS = 100
const LOST = 3

const nameOf = (n: number): string => `large-${n}`

/** Writes all the objects, of 1 MiB each, to pool `bench`. */
export async function fill(rados: Rados): Promise<void> {
  const io = await rados.openPool('bench')
  const payload = new Uint8Array(1 << 20).fill(3)
  let next = 0
  const writer = async (): Promise<void> => {
    for (let n = next++; n < OBJECTS; n = next++) await io.writeFull(nameOf(n), payload)
  }
  await Promise.all(Array.from({ length: WRITERS }, writer))
}

export async function isClean(rados: Rados): Promise<boolean> {
  const { rc, out } = await rados.monCommand({ prefix: 'status', format: 'json' })
  if (rc !== 0) return false
  const { pgmap } = JSON.parse(Buffer.from(out).toString()) as { pgmap: { pgs_by_state: { state_name: string }[] } }
  return pgmap.pgs_by_state.every(({ state_name }) => state_name === 'active+clean')
}

/** The OSDs of each object. */
function places(rados: Rados): number[][] {
  const id = rados.listPools().find(({ name }) => name === 'bench')?.id as number
  return Array.from({ length: OBJECTS }, (_, n) => {
    const pg = rados.osdMap.objectToPg(id, { name: nameOf(n) })
    return pg ? [...rados.osdMap.pgToUpActing(pg).acting] : []
  })
}

export const recoveryWork: Work = {
  rows: ['recovery'],
  roundsMax: 1,
  async run() {
    return withOwnCluster(['--osds', '4'], async (cluster) => {
      const rados = await Rados.connect({ dir: cluster.dir })
      try {
        await fill(rados)
        const before = places(rados)
        await cluster.ok('cluster', 'kill', `osd.${LOST}`)
        while (rados.osdMap.isUp(LOST)) await sleep(5)
        await rados.monCommand({ prefix: 'osd out', ids: [String(LOST)] })
        const began = performance.now()
        do await sleep(POLL_MS)
        while (!(await isClean(rados)))
        const seconds = (performance.now() - began) / 1000
        // What came to OSDs that did not have it, as Ceph counts recovered bytes.
        const copies = places(rados).reduce((sum, now, n) => sum + now.filter((osd) => !before[n]?.includes(osd)).length, 0)
        return { recovery: { value: copies / seconds } }
      } finally {
        await rados.close()
      }
    })
  },
}
