// The simulator's client of Ceph's protocol, with the fuzzer's key.
import type { MapAddr } from '../../../src/maps/mod.ts'
import { cephKeyOf } from '../../../src/msg/mod.ts'
import { CephRados } from '../../sim/ceph-client/rados.ts'
import { Credentials, Entity } from '../../sim/ceph-client/wire/cephx.ts'
import type { Address } from '../../sim/ceph-client/wire/encoding.ts'
import { KEY, type SimulatedCluster } from './simulated.ts'

const PROCESS = 'client.ceph'

export async function cephClientOf({ cluster, run, runUntil }: SimulatedCluster) {
  const settings = {
    monitors: cluster.monEndpoints,
    id: 'fuzz',
    key: cephKeyOf(KEY),
    secure: false,
    usesFiles: true,
    speedup: 1,
    count() {},
  }
  const rados = await run(new CephRados(cluster.world.process(PROCESS), settings).connect())
  // This client throws when an answer is not what it expects, which is normal after a mutation.
  const { scheduler } = cluster.world
  const { onUncaught } = scheduler
  scheduler.onUncaught = (life, error) => void (life?.process === PROCESS || onUncaught?.(life, error))
  return {
    rados,
    runUntil,
    /** What a new link needs. Each link has a nonce of its own, because an OSD keeps one connection for each. */
    approach(peer: 'mon' | 'osd', nonce: number, osd = 0) {
      const context = { ...rados.context, nonce, secure: nonce % 4 === 0 }
      const address: Address = peer === 'mon' ? { ...cluster.monEndpoints[0]!, kind: 2, nonce: 0 } : rados.objecter.map.addresses[osd]!
      const authenticate = () => (peer === 'mon' ? new Credentials(context).withMonitor() : rados.monitors.credentials.withOsd())
      return { context, entity: Entity[peer], address, authenticate }
    },
    approachMds(nonce: number, at: MapAddr) {
      const context = { ...rados.context, nonce, secure: nonce % 4 === 0 }
      return {
        context,
        entity: Entity.mds,
        address: { ...at, kind: 2 },
        authenticate: () => rados.monitors.credentials.withService(Entity.mds),
      }
    },
  }
}
