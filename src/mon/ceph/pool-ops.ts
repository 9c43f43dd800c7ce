// Pool operations, which librados uses to create and delete pools and snapshots. Each is translated to the equivalent command.
import { fromUtf8, negativeErrno } from '../../base/mod.ts'
import { encode, u64, type Value } from '../../ceph/encoding/mod.ts'
import { DEFAULT_RULE, type POOL_OP, POOL_OP_REPLY, PoolOp } from '../../ceph/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Services } from '../core/services.ts'
import type { Link } from './link.ts'

type Request = Value<typeof POOL_OP.front>

/** Returns the command's arguments, or a result code if no command needs to run. */
function commandOf({ op, pool: id, name, snap, rule }: Request, map: OSDMap | undefined): object | number {
  if (op === PoolOp.create) {
    const ruleName = map?.crush.ruleNames.get(rule)
    return ruleName === undefined && rule !== DEFAULT_RULE
      ? negativeErrno('ENOENT')
      : { prefix: 'osd pool create', pool: name, rule: ruleName }
  }
  const pool = map?.pools.get(id)?.name
  if (pool === undefined) return op === PoolOp.delete ? 0 : negativeErrno('ENOENT')
  // By the time the leader runs the command, the name may belong to another pool.
  const target = { pool, pool_id: id }
  switch (op) {
    case PoolOp.delete:
      return { prefix: 'osd pool rm', ...target, pool2: pool, yes_i_really_really_mean_it: true }
    case PoolOp.createSnap:
      return { prefix: 'osd pool mksnap', ...target, snap: name }
    case PoolOp.deleteSnap:
      return { prefix: 'osd pool rmsnap', ...target, snap: name }
    case PoolOp.createOwnSnap:
      return { prefix: 'osd pool selfmanaged-snap create', ...target }
    case PoolOp.deleteOwnSnap:
      return { prefix: 'osd pool selfmanaged-snap rm', ...target, snapid: Math.min(snap, Number.MAX_SAFE_INTEGER) }
    default:
      return negativeErrno('EOPNOTSUPP')
  }
}

export function runPoolOp(link: Link, { osdmap, monmap }: Services, tid: number, request: Request): void {
  const reply = (result: number, output?: Uint8Array): void =>
    link.versions('osdmap', ({ version }) =>
      link.toClient(POOL_OP_REPLY, tid, { fsid: monmap.map.fsid, version, epoch: version, result, output }),
    )
  link.whenReadable(() => {
    const args = commandOf(request, osdmap.map)
    if (typeof args === 'number') return reply(args)
    link.command({ args, id: `pool.${tid}` }, ({ rc, out }) => {
      if (rc === 0 && request.op === PoolOp.createOwnSnap) reply(0, encode(u64, Number(fromUtf8(out))))
      else reply(rc === negativeErrno('EACCES') ? negativeErrno('EPERM') : rc)
    })
  })
}
