// Faults of the medium that reach beyond one sector. Like `bitRot`, they always hit the same OSD, so the others have good replicas. They
// spare the log, because damage to it loses acknowledged writes, which the workload of lost records covers.
import type { Fault } from '../../../cluster/simulation/faults/context.ts'
import { DATA } from '../../../cluster/simulation/sim-cluster.ts'
import { damageRun, RUN_FAULTS } from '../../support/bad-sectors.ts'

const SECTOR = 4096
const RUN_SECTORS_MAX = 256
const BLOCK_FILE = `${DATA}/block`

/** Up to 256 adjacent sectors become garbage, zeros or unreadable, return to an earlier content, or receive that of another place. */
export const badRun: Fault = async ({ cluster, random, sleep }) => {
  if (cluster.rotten === undefined) return
  const { storage } = cluster.world.machine(cluster.rotten)
  const earlier = storage.inode(BLOCK_FILE).copy()
  await sleep(random.float() * 3000)
  const logStart = cluster.logPlace.from / SECTOR
  const count = 1 + random.below(random.pick([32, RUN_SECTORS_MAX]))
  const start = random.chance(0.7) ? random.below(logStart - count + 1) : cluster.logPlace.to / SECTOR + random.below(64)
  damageRun(storage.inode(BLOCK_FILE), { start, count }, random.pick(RUN_FAULTS), random, earlier)
}

/** While the OSD is down, its block file loses some or all of the data after the log. */
export const shortFile: Fault = async ({ cluster, random, sleep, busy }) => {
  const { rotten } = cluster
  if (rotten === undefined || busy.has(rotten)) return
  busy.add(rotten)
  cluster.kill(rotten)
  const file = cluster.world.machine(rotten).storage.inode(BLOCK_FILE)
  file.truncate(Math.min(file.size, cluster.logPlace.to + random.below(64 * SECTOR)))
  file.synced(file.mark())
  await sleep(random.float() * 3000)
  cluster.start(rotten)
  busy.delete(rotten)
}
