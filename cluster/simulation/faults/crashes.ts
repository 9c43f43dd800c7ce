// Faults that crash, restart or pause processes: individually, together, or just after a write was acknowledged.
import { anyKind, type Fault, withDaemon } from './context.ts'

export const crash =
  (powerLoss: boolean): Fault =>
  (context) =>
    withDaemon(context, anyKind(context.random), async (daemon) => {
      const { cluster, random, sleep } = context
      cluster.kill(daemon, { powerLoss })
      await sleep(random.chance(0.3) ? 1 : random.float() * 12_000)
      cluster.start(daemon)
    })

/** Cuts the power in the middle of a disk write. */
export const crashInWrite: Fault = (context) =>
  withDaemon(context, anyKind(context.random), async (daemon) => {
    const { cluster, random, sleep } = context
    cluster.world.machine(daemon).crashAt(1 + random.below(20))
    await sleep(500 + random.float() * 6000)
    cluster.world.machine(daemon).crashAtPoint = undefined
    cluster.kill(daemon)
    cluster.start(daemon)
  })

export const crashLoop: Fault = (context) =>
  withDaemon(context, 'osd', async (daemon) => {
    const { cluster, random, sleep } = context
    for (let i = 1 + random.below(4); i > 0; i--) {
      cluster.kill(daemon)
      await sleep(random.float() * 300)
      cluster.start(daemon)
      await sleep(random.float() * 1500)
    }
  })

export const crashAll =
  (kind: string): Fault =>
  async ({ cluster, random, sleep, busy }) => {
    const daemons = cluster.daemons.filter((d) => d.startsWith(kind) && !busy.has(d))
    for (const daemon of daemons) busy.add(daemon)
    for (const daemon of random.shuffle(daemons)) {
      cluster.kill(daemon)
      if (random.chance(0.5)) await sleep(random.float() * 200)
    }
    await sleep(random.float() * 5000)
    for (const daemon of random.shuffle(daemons)) {
      cluster.start(daemon)
      if (random.chance(0.5)) await sleep(random.float() * 2000)
      busy.delete(daemon)
    }
  }

export const restart: Fault = (context) =>
  withDaemon(context, anyKind(context.random), async (daemon) => {
    const { cluster, random, sleep } = context
    const stopping = cluster.stop(daemon)
    await Promise.race([stopping, sleep(3000)])
    cluster.kill(daemon)
    await sleep(random.float() * 3000)
    cluster.start(daemon)
  })

export const pause: Fault = (context) =>
  withDaemon(context, anyKind(context.random), async (daemon) => {
    const { cluster, random, sleep } = context
    cluster.world.pause(daemon)
    await sleep(random.chance(0.5) ? random.float() * 2000 : random.float() * 15_000)
    cluster.world.resume(daemon)
  })

/** Cuts the power of one or more OSDs just after a write was acknowledged. They restart one by one. */
export const crashAfterAck: Fault = async ({ cluster, random, sleep, busy, beside }) => {
  let acknowledged = false
  cluster.onAcknowledged = () => {
    if (acknowledged) return
    acknowledged = true
    const osds = random.shuffle(cluster.osdIds.map((id) => `osd.${id}`).filter((osd) => !busy.has(osd))).slice(0, 1 + random.below(3))
    for (const osd of osds) {
      busy.add(osd)
      cluster.kill(osd)
    }
    beside(async () => {
      for (const osd of random.shuffle(osds)) {
        await sleep(random.float() * 4000)
        cluster.start(osd)
        busy.delete(osd)
      }
    })
  }
  await sleep(5000)
  cluster.onAcknowledged = undefined
}

export const clientCrash: Fault = async ({ cluster, random }) => {
  const alive = cluster.clients.filter((client) => cluster.world.alive(client))
  if (alive.length > 1) cluster.kill(random.pick(alive))
}
