// The cluster of `sepiola up` as a side, and additional clusters for measurements that need their own.
import { readFileSync } from 'node:fs'
import { paths } from '../../../src/datadir/layout.ts'
import { absent, Rados } from '../../../src/librados/mod.ts'
import { type Commands, run, UpCluster } from '../../support/program.ts'
import { parentOf } from '../cpu.ts'
import { putProbe } from '../works/s3-requests.ts'
import { type Build, checkoutBuild, startedWith } from './builds.ts'
import { stopLater } from './cleanup.ts'
import { privateNode } from './private-node.ts'
import { type Contender, type Side, tool, waitUntilWhole } from './side.ts'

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

/** Runs `sepiola up`. `stopAll` also stops a cluster that is still starting. */
async function startCluster(args: readonly string[], commands?: Commands): Promise<{ cluster: UpCluster; stop: () => Promise<void> }> {
  const starting = UpCluster.start(args, commands, commands)
  const stop = stopLater(async () => (await starting.catch(() => undefined))?.stop())
  return { cluster: await starting, stop }
}

/** The shell that records a daemon's exit status, or the daemon itself if it has none. */
function rootOf(pid: number, dir: string): number {
  const parent = parentOf(pid)
  return readFileSync(`/proc/${parent}/cmdline`, 'utf8').includes(dir) ? parent : pid
}

async function startSide({ name, program, dist, args, env }: Build, node: string): Promise<Side> {
  const { cluster, stop } = await startCluster(args, (words) => run(node, [program, ...words], { env }))
  await putProbe(cluster.s3)
  const pids = new Map<string, number>()
  let paused = false
  const go = (on: boolean): void => {
    if (paused !== on) return
    for (const pid of pids.values()) process.kill(pid, on ? 'SIGCONT' : 'SIGSTOP')
    paused = !on
  }
  const side: Side = {
    name,
    dist,
    pids,
    get roots() {
      return [...pids.values()].map((pid) => rootOf(pid, cluster.dir))
    },
    s3: cluster.s3,
    at: cluster.dir,
    cephConf: paths.cephConf(cluster.dir),
    hasFileSystem: true,
    command: (tool) => [process.execPath, program, ...(tool === 'ceph' ? [] : [tool]), '--dir', cluster.dir],
    resume: async () => {
      go(true)
      await waitUntilWhole(side, WHOLE_OR_LAGGY)
      await readEverywhere(cluster.dir)
    },
    pause: async () => go(false),
    end: stopLater(async () => {
      try {
        go(true)
      } finally {
        await stop()
      }
    }),
  }
  for (const { id, pid } of await cluster.daemons()) pids.set(id, pid as number)
  return side
}

export function sepiolaCluster(build = checkoutBuild()): Contender<Side> {
  const node = privateNode()
  return {
    name: build.name,
    start: () => startSide(build, node),
    async prepare(side) {
      await tool(side, 'ceph', 'osd', 'pool', 'create', 'bench', '32')
      await waitUntilWhole(side)
      return startedWith('sepiola up --no-dashboard', build)
    },
  }
}

/** A second cluster with a pool `bench`, for work that breaks it. */
export async function withOwnCluster<T>(args: readonly string[], work: (cluster: UpCluster) => Promise<T>): Promise<T> {
  const { cluster, stop } = await startCluster(args)
  try {
    await cluster.ok('osd', 'pool', 'create', 'bench', '32')
    await cluster.waitForHealthOk()
    return await work(cluster)
  } finally {
    await stop()
  }
}
