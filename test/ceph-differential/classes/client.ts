// A client of Ceph's protocol that sends any steps with any flags, and returns the reply as it is. librados refuses some orders of steps,
// chooses the flags itself, and hides positive results.
import { entity, silentLogger } from '../../../src/base/mod.ts'
import { Mode } from '../../../src/ceph/client.ts'
import { EntityKind, SNAP_HEAD, timeOf } from '../../../src/ceph/encoding/mod.ts'
import { OSD_OP, OSD_OP_REPLY, OsdOpFlag, type ReceivedOsdOpReply, readOsdOpReply, writeOsdOp } from '../../../src/ceph/mod.ts'
import type { CephMonitors } from '../../../src/librados/ceph/monitors.ts'
import { type LinkRequest, OsdLink } from '../../../src/librados/ceph/osd-link.ts'
import type { CephStep } from '../../../src/librados/ceph/steps.ts'
import { type ConnectOptions, connectWith } from '../../../src/librados/connect.ts'
import type { MapAddr } from '../../../src/maps/mod.ts'

const NO_SHARD = 255

interface Request extends LinkRequest {
  resolve(reply: ReceivedOsdOpReply): void
  reject(error: Error): void
}

export interface RawClient extends AsyncDisposable {
  readonly globalId: number
  send(name: string, steps: readonly CephStep[], flags: number, mtimeMs?: number): Promise<ReceivedOsdOpReply>
}

/** The pool must be replicated and active, and have one PG. */
export function connectRaw(options: ConnectOptions, poolId: number): Promise<RawClient> {
  return connectWith({ ...options, protocol: 'ceph' }, {}, async ({ env, name, options, openPorts, timeoutMs }) => {
    const instance = { env, options, name: entity(name), nonce: env.random.below(0xffff_fffe) + 1, log: silentLogger }
    const monitors = openPorts(instance, { onMap() {}, onRestored() {}, onLog() {} }).monitors as CephMonitors
    await monitors.start({ timeoutMs })
    const map = await monitors.newestMap({})
    const { credentials, address } = monitors.session
    const pg = { pool: poolId, seed: 0 }
    const terms = {
      self: address,
      peerKind: EntityKind.osd,
      methods: [credentials.method],
      modes: [Mode.crc, Mode.secure],
      authenticate: () => credentials.withOsd(),
    }
    const link: OsdLink<Request> = new OsdLink(env, map.addrOf(map.pgToUpActing(pg).actingPrimary) as MapAddr, terms, {
      onOpen() {},
      onMessage(message) {
        if (message.type !== OSD_OP_REPLY.type) return
        link.requests.get(message.tid)?.resolve(readOsdOpReply(message))
        link.requests.delete(message.tid)
      },
      onEnd(cause) {
        for (const { reject } of link.requests.values()) reject(new Error('the connection to the OSD has ended', { cause }))
      },
    })
    const common = { pg, shard: NO_SHARD, epoch: map.epoch, snap: SNAP_HEAD, snapSeq: 0, snaps: [], attempt: 0 }
    const locator = { pool: poolId, key: '', namespace: '', hash: -1 }
    let tid = 0
    return {
      globalId: monitors.globalId,
      send: (name, steps, flags, mtimeMs = 0) =>
        new Promise((resolve, reject) => {
          if (link.closed) throw new Error('the connection to the OSD has ended')
          const op = {
            ...common,
            hash: map.objectHash(name),
            locator,
            name,
            steps,
            flags: flags | OsdOpFlag.onDisk,
            mtime: timeOf(mtimeMs),
          }
          const data = steps.flatMap(({ input }) => input)
          link.send(++tid, { kind: OSD_OP, front: writeOsdOp(op), data, destination: op, resolve, reject })
        }),
      async [Symbol.asyncDispose]() {
        link.close()
        await monitors.stop()
      },
    }
  })
}
