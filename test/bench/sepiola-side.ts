// The Sepiola side of a comparison, and additional clusters for measurements that need their own.
import { paths } from '../../src/datadir/layout.ts'
import { absent, Rados } from '../../src/librados/mod.ts'
import { program, UpCluster } from '../support/program.ts'
import { type Side, waitUntilWhole } from './side.ts'

/** Resumed OSDs report their PGs as laggy until their next statistics. Reads show sooner that they are serving. */
const WHOLE_OR_LAGGY = /^active\+clean(\+(laggy|scrubbing|deep))*$/
const READS_PER_PG = 4

async function readEverywhere(dir: string): Promise<void> {
  await using rados = await Rados.connect({ dir })
  for (const { name, pgNum } of rados.osdMap.pools.values()) {
    const io = await rados.openPool(name)
    await Promise.all(Array.from({ length: READS_PER_PG * pgNum }, (_, n) => absent(io.stat(`absent-${n}`))))
  }
}

/** Includes the clusters that are still starting, so that a signal stops all of them. */
const clusters = new Map<Promise<UpCluster>, () => Promise<void>>()

/** `sepiola up` with these arguments, until `stop`, or `stopClusters`. */
export async function startCluster(...args: string[]): Promise<{ cluster: UpCluster; stop: () => Promise<void> }> {
  const starting = UpCluster.start(args)
  const stop = async (): Promise<void> => {
    if (clusters.delete(starting)) await (await starting).stop()
  }
  clusters.set(starting, stop)
  try {
    return { cluster: await starting, stop }
  } catch (error) {
    clusters.delete(starting)
    throw error
  }
}
export async function stopClusters(): Promise<void> {
  await Promise.allSettled([...clusters.values()].map((stop) => stop()))
}

/** A fresh cluster as `sepiola up` makes it with these arguments, and a pool `bench`. */
export async function startSepiola(...args: string[]): Promise<Side> {
  const { cluster, stop } = await startCluster(...args)
  const pids = new Map((await cluster.daemons()).map(({ id, pid }) => [id, pid as number]))
  let paused = false
  const go = (on: boolean): void => {
    if (paused !== on) return
    for (const pid of pids.values()) process.kill(pid, on ? 'SIGCONT' : 'SIGSTOP')
    paused = !on
  }
  const side: Side = {
    name: 'sepiola',
    pids,
    s3: cluster.s3,
    at: cluster.dir,
    cephConf: paths.cephConf(cluster.dir),
    command: (tool) => [process.execPath, program, ...(tool === 'ceph' ? [] : [tool]), '--dir', cluster.dir],
    resume: async () => {
      go(true)
      await waitUntilWhole(side, WHOLE_OR_LAGGY)
      await readEverywhere(cluster.dir)
    },
    pause: async () => go(false),
    end: async () => {
      go(true)
      await stop()
    },
  }
  try {
    await cluster.ok('osd', 'pool', 'create', 'bench', '32')
    await waitUntilWhole(side)
  } catch (error) {
    await side.end()
    throw error
  }
  return side
}

/** A second cluster of ours, with a pool `bench`, for work that breaks it; the side's own sleeps meanwhile. */
export async function withOwnCluster<T>(side: Side, args: readonly string[], work: (cluster: UpCluster) => Promise<T>): Promise<T> {
  await side.pause()
  const { cluster, stop } = await startCluster(...args)
  try {
    await cluster.ok('osd', 'pool', 'create', 'bench', '32')
    await cluster.waitForHealthOk()
    return await work(cluster)
  } finally {
    await stop()
    await side.resume()
  }
}
