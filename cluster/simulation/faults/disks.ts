// Disk faults: slow, full, failing, corrupted and lost disks.
import { DATA } from '../sim-cluster.ts'
import { anyKind, type Fault, idOf, markDown, withDaemon } from './context.ts'

const BLOCKS = `${DATA}/block`

/** The range of data blocks that a run typically uses. */
const ROT_FROM = 16 * 4096

const ROT_BYTES = 300 * 4096

export const slowDisk: Fault = async ({ cluster, random, sleep }) => {
  const machine = cluster.world.machine(random.pick(cluster.daemons))
  machine.slowness = 10 ** (1 + random.float() * 2)
  await sleep(random.float() * 8000)
  machine.slowness = 1
}

/** Cuts the power of OSDs with slow disks just after a write was acknowledged. The OSDs that certainly have the write restart last. */
export const slowDisksAfterAck: Fault = async ({ cluster, random, sleep, busy }) => {
  const osds = random.shuffle(cluster.osdIds.map((id) => `osd.${id}`).filter((osd) => !busy.has(osd)))
  if (osds.length < 2) return
  for (const osd of osds) busy.add(osd)
  const slow = osds.slice(0, random.pick([1, 1, osds.length - 1]))
  for (const osd of slow) cluster.world.machine(osd).slowness = random.pick([30, 300])
  await sleep(random.float() * 1000)
  let over = false
  await new Promise<void>((resolve) => {
    const cut = (): void => {
      if (over) return
      over = true
      for (const osd of osds) {
        if (slow.includes(osd) || random.chance(0.6)) cluster.kill(osd)
        cluster.world.machine(osd).slowness = 1
      }
      resolve()
    }
    // Sometimes cut at a random time instead, because an in-flight write that a client has read must not be lost either.
    const atAcknowledgement = random.chance(0.6)
    if (atAcknowledgement) cluster.atNextAcknowledgement.add(cut)
    cluster.world.scheduler.after(atAcknowledgement ? 4000 : random.float() * 1500, undefined, 'world', cut)
  })
  for (const osd of random.chance(0.7) ? osds : random.shuffle(osds)) {
    await sleep(random.float() * 3000)
    cluster.start(osd)
    busy.delete(osd)
  }
}

/** Two OSDs with slow disks lose power after the third has queried them during peering. What they reported must have been durable. */
export const lateDisks: Fault = async ({ cluster, random, sleep, busy }) => {
  const osds = random.shuffle(cluster.osdIds.map((id) => `osd.${id}`)).slice(0, 3)
  if (osds.length < 3 || busy.has('links') || osds.some((osd) => busy.has(osd))) return
  const [primary, second, third] = osds as [string, string, string]
  for (const what of [...osds, 'links']) busy.add(what)
  const slow = [primary, second].map((osd) => cluster.world.machine(osd))
  for (const machine of slow) machine.slowness = 300
  cluster.world.network.slowLinks.set(`${primary}>${third}`, 3000)
  await sleep(random.float() * 1500)
  const told = (): number => cluster.osds.get(Number(idOf(second)))?.daemon.epoch ?? 0
  const before = told()
  cluster.kill(primary)
  markDown(cluster, primary)
  for (let i = 0; i < 1000 && told() <= before; i++) await sleep(2)
  await sleep(random.float() * random.pick([5, 20, 200]))
  cluster.kill(second)
  for (const machine of slow) machine.slowness = 1
  cluster.world.network.slowLinks.clear()
  for (const osd of random.shuffle([primary, second])) {
    await sleep(random.float() * 4000)
    cluster.start(osd)
  }
  for (const what of [...osds, 'links']) busy.delete(what)
}

/** Writes and syncs fail. The daemon must exit rather than continue with a store that it cannot trust. */
export const failingDisk: Fault = (context) =>
  withDaemon(context, anyKind(context.random), async (daemon) => {
    const { cluster, random, sleep } = context
    const { errorChance } = cluster.world.machine(daemon)
    cluster.failing.add(daemon)
    for (const op of ['write', 'sync', 'kvWrite', 'kvSync'] as const) if (random.chance(0.5)) errorChance.set(op, random.float())
    await sleep(random.float() * 3000)
    errorChance.clear()
    cluster.kill(daemon)
    cluster.failing.delete(daemon)
    await sleep(random.float() * 3000)
    cluster.start(daemon)
  })

/**
 * Syncs fail for a moment, as on a thin volume whose pool is full. The machine keeps its page cache, so the restarted daemon reads data that
 * is not on the disk. That data disappears later, with the cache.
 */
export const failedSyncs: Fault = (context) =>
  withDaemon(context, anyKind(context.random), async (daemon) => {
    const { cluster, random, sleep } = context
    const machine = cluster.world.machine(daemon)
    const code = random.pick(['ENOSPC', 'EIO'] as const)
    let failures = random.pick([1, 1, 5])
    cluster.failing.add(daemon)
    machine.syncError = () => (failures-- > 0 ? code : undefined)
    await sleep(random.float() * 3000)
    machine.syncError = undefined
    cluster.kill(daemon, { powerLoss: false })
    cluster.failing.delete(daemon)
    cluster.start(daemon)
    await sleep(random.float() * 3000)
    machine.storage.evict()
  })

export const fullDisk: Fault = (context) =>
  withDaemon(context, 'osd', async (daemon) => {
    const { cluster, random, sleep } = context
    const machine = cluster.world.machine(daemon)
    cluster.failing.add(daemon)
    machine.full = true
    await sleep(random.float() * 4000)
    machine.full = false
    cluster.kill(daemon)
    cluster.failing.delete(daemon)
    cluster.start(daemon)
  })

/** Reads fail for a while. The OSD must fetch the data from another replica or exit. */
export const unreadable: Fault = (context) =>
  withDaemon(context, 'osd', async (daemon) => {
    const { cluster, random, sleep } = context
    const { errorChance } = cluster.world.machine(daemon)
    cluster.failing.add(daemon)
    errorChance.set('read', random.float() * 0.3)
    await sleep(random.float() * 3000)
    errorChance.clear()
    cluster.kill(daemon)
    cluster.failing.delete(daemon)
    cluster.start(daemon)
  })

/** Flips bits on the disk of one OSD. It is always the same OSD, so the others have good replicas. */
export const bitRot: Fault = async ({ cluster, random, sleep }) => {
  const { rotten } = cluster
  if (rotten === undefined) return
  const machine = cluster.world.machine(rotten)
  // Avoid the log, because damage to it loses acknowledged writes, which the workload of lost records covers.
  const { from, to } = cluster.logPlace
  for (let i = 1 + random.below(60); i > 0; i--) {
    const at = ROT_FROM + random.below(ROT_BYTES)
    machine.corrupt(BLOCKS, at < from ? at : at - from + to)
  }
  await sleep(random.float() * 3000)
}

/** Replaces an OSD's disk with an empty disk under the same id. It runs only while the cluster is clean, so that other replicas exist. */
export const replaced: Fault = async (context) => {
  const { cluster, sleep, busy } = context
  if (busy.has('replacing')) return
  busy.add('replacing')
  for (let waited = 0; waited < 5000 && cluster.unconverged !== undefined; waited += 100) await sleep(100)
  await withDaemon(context, 'osd', async (daemon) => {
    if (cluster.unconverged !== undefined) return
    const id = Number(idOf(daemon))
    cluster.kill(daemon)
    const uuid = cluster.emptyDisk(id)
    await cluster.insist({ prefix: 'osd down', ids: [String(id)] })
    await cluster.insist({ prefix: 'osd lost', id: String(id), sure: '--yes-i-really-mean-it' })
    await cluster.insist({ prefix: 'osd destroy', id: String(id), sure: '--yes-i-really-mean-it' })
    await cluster.insist({ prefix: 'osd new', uuid, id: String(id) })
    await cluster.renewKey(daemon)
    await cluster.mkfsOsd(id, uuid)
    cluster.start(daemon)
  })
  busy.delete('replacing')
}
