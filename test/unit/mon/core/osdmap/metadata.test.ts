// The running record of the OSDs' releases, against the stored metadata of every OSD.
import { expect, test } from 'vitest'
import { SimRandom } from '../../../../../src/env/sim/mod.ts'
import { MetadataCache } from '../../../../../src/mon/core/osdmap/metadata.ts'
import { encodeMetadata } from '../../../../../src/mon/core/osdmap/pending.ts'

const RELEASES: readonly Record<string, string>[] = [
  { ceph_version_short: '0.1.0' },
  { ceph_version_short: '0.1.0', sepiola_format: '3' },
  { ceph_version_short: '0.1.1', sepiola_format: '3' },
]

test.each([
  [4, 200],
  [1200, 15],
])('the sample has exactly one OSD of each release, while %i OSDs boot, are destroyed and are removed', (count, steps) => {
  const random = new SimRandom(count)
  const osds = new Map<number, { release: number; bytes: Uint8Array; isDestroyed: boolean }>()
  const cache = new MetadataCache({ stored: (id) => osds.get(id)?.bytes, isDestroyed: (id) => osds.get(id)?.isDestroyed === true })
  for (let step = 0; step < steps; step++) {
    const [release, share] = [random.below(RELEASES.length), random.pick([0.3, 1])]
    const ids = Array.from({ length: count }, (_, id) => id).filter(() => random.chance(share))
    for (const id of ids) {
      const bytes = encodeMetadata({ ...RELEASES[release], hostname: `host${id}` })
      if (random.chance(0.2)) osds.delete(id)
      else osds.set(id, { release, bytes, isDestroyed: random.chance(0.2) })
    }
    cache.changed(ids)
    // The next map may arrive in the middle of the background work.
    cache.work?.step()
    if (random.chance(0.3)) continue
    const running = new Map([...osds].filter(([, { isDestroyed }]) => !isDestroyed).map(([id, osd]) => [id, osd.release]))
    const sampled = cache.sampleOfReleases().map((id) => running.get(id))
    expect(sampled.sort()).toEqual([...new Set(running.values())].sort())
  }
})
