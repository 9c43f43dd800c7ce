// The comparisons: single S3 servers with one copy, warm or in everyday use, and clusters with three replicas.
import type { Plan } from './comparison.ts'
import type { Options } from './options.ts'
import { type Build, checkoutBuild, releaseBuild } from './sides/builds.ts'
import { customServer } from './sides/custom-server.ts'
import { garage } from './sides/garage.ts'
import { minio } from './sides/minio.ts'
import { ownCeph } from './sides/own-ceph.ts'
import { runningCeph } from './sides/running-ceph.ts'
import { seaweedfs } from './sides/seaweedfs.ts'
import { sepiolaCluster } from './sides/sepiola-cluster.ts'
import { sepiolaServer } from './sides/sepiola-server.ts'
import type { Server, Side } from './sides/side.ts'
import { cephfsWorks } from './works/cephfs.ts'
import { coldWorks } from './works/cold.ts'
import { ecWork } from './works/ec.ts'
import { everydayWorks, warmForPuts } from './works/everyday/all.ts'
import { nbdWork } from './works/nbd.ts'
import { radosWorks, stockWorks } from './works/rados.ts'
import { rbdWork } from './works/rbd.ts'
import { recoveryWork } from './works/recovery.ts'
import { returningWork } from './works/returning-osd.ts'
import { s3Works } from './works/s3.ts'
import { stallWork } from './works/stall.ts'
import { embeddedStartWork } from './works/start.ts'
import { warmCluster, warmGateway } from './works/warm-up.ts'

const SERVERS = { minio, garage, seaweedfs }

async function buildsOf({ sepiola, hasPrevious, releases }: Options): Promise<Build[]> {
  const builds = [checkoutBuild(sepiola), ...(hasPrevious ? [await releaseBuild()] : [])]
  for (const commit of releases) if (!builds.some(({ name }) => name === commit)) builds.push(await releaseBuild(commit))
  return builds
}

export async function serverPlan(options: Options): Promise<Plan<Server>> {
  const contenders = [
    ...(await Promise.all((await buildsOf(options)).map(sepiolaServer))),
    ...options.peers.flatMap((name) => (name === 'ceph' ? [] : [SERVERS[name]()])),
    ...[...options.customSides].map(([name, command]) => customServer(name, command)),
  ]
  if (options.table === 'everyday')
    return { contenders, works: everydayWorks(contenders, options.longRounds), separateWorks: [], warmUp: warmForPuts }
  return { contenders, works: [...s3Works, ...coldWorks(contenders)], separateWorks: [], warmUp: warmGateway }
}

export async function clusterPlan(options: Options): Promise<Plan<Side>> {
  const { peers, ceph } = options
  const others = peers.length === 0 ? [] : [ceph ? runningCeph(ceph) : ownCeph()]
  return {
    contenders: [...(await buildsOf(options)).map(sepiolaCluster), ...others],
    works: [...radosWorks, rbdWork, ...cephfsWorks, ...s3Works, ...stockWorks],
    separateWorks: [embeddedStartWork, nbdWork, stallWork, recoveryWork, returningWork, ecWork],
    warmUp: warmCluster,
  }
}
