// Large objects arrive faster than OSDs can write them to the page cache, mixed with small objects, while OSDs are killed. No acknowledged
// write is lost, and no reused buffer exposes another object's bytes. Only in the release run, because it writes gigabytes.
import { createHash, randomBytes } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { paths } from '../../src/datadir/layout.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { openBlockStore } from '../../src/store/mod.ts'
import { UpCluster } from '../support/program.ts'

const MIB = 1 << 20
const SIZES = [4 * MIB, 4 * MIB, 4 * MIB + 1, MIB - 1, MIB / 2, 9 * MIB, 70_000, 4096]
const LANES = 12
const NAMES_EACH = 5
const WRITES_BETWEEN_KILLS = 120
const KILLS = [['osd.1'], ['osd.0', 'osd.1', 'osd.2'], ['osd.2']]

const noise = randomBytes(16 * MIB)
const digest = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex')

test('streams of large objects survive kills of one or all OSDs', async () => {
  const cluster = await UpCluster.start(['--mons', '1', '--mds', '0', '--rgw', '0'])
  onTestFinished(() => cluster.stop())
  await cluster.ok('osd', 'pool', 'create', 'streams', '8')
  const rados = await Rados.connect({ dir: cluster.dir })
  onTestFinished(() => rados.close())
  const io = await rados.openPool('streams')
  const random = new SimRandom(1)
  const acknowledged = new Map<string, Uint8Array>()

  for (const victims of KILLS) {
    const pids = (await cluster.daemons()).flatMap(({ id, pid }) => (victims.includes(id) ? [pid as number] : []))
    let writes = 0
    const killAndStart = async (): Promise<void> => {
      for (const pid of pids) process.kill(pid, 'SIGKILL')
      await expect
        .poll(async () => (await cluster.daemons()).filter(({ pid }) => pids.includes(pid as number)), { timeout: 30_000 })
        .toEqual([])
      await Promise.all(victims.map((id) => cluster.ok('cluster', 'start', id)))
    }
    const lane = async (n: number): Promise<void> => {
      while (writes < WRITES_BETWEEN_KILLS) {
        if (++writes === WRITES_BETWEEN_KILLS / 2) await killAndStart()
        const name = `${n}-${random.below(NAMES_EACH)}`
        const from = random.below(MIB)
        const data = noise.subarray(from, from + (SIZES[random.below(SIZES.length)] as number))
        await io.writeFull(name, data)
        acknowledged.set(name, data)
        if (random.below(4) === 0) expect(Buffer.compare(await io.read(name), data), name).toBe(0)
      }
    }
    await Promise.all(Array.from({ length: LANES }, (_, n) => lane(n)))
    await cluster.waitForHealthOk()
  }

  // Each copy by itself, as its store has it.
  await cluster.ok('down')
  for (const osd of ['osd.0', 'osd.1', 'osd.2']) {
    const store = await openBlockStore(createNodeEnv(), paths.data(cluster.dir, osd))
    const found = new Map<string, string>()
    for (const cid of await store.listCollections())
      for (const oid of (await store.listObjects(cid, { max: 1000 })).objects)
        if (acknowledged.has(oid.name)) found.set(oid.name, digest(await store.read(cid, oid, 0, 16 * MIB)))
    await store.close()
    expect(found).toEqual(new Map([...acknowledged].map(([name, data]) => [name, digest(data)])))
  }
})
