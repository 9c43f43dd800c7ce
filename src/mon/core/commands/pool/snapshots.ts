import type { Replies } from '../../../../base/commands/replies.ts'
import { differenceOf, SepiolaError, sizeOfIntervals, unionOf } from '../../../../base/mod.ts'
import { type MdsMap, type Pool, PoolFlag } from '../../../../maps/mod.ts'
import { answer, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest } from '../../common/service.ts'
import type { FsMapService } from '../../fsmap/service.ts'
import type { PendingMap } from '../../osdmap/pending.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { checkPoolId, integerArg, invalid, missing, pendingPoolNamed, text } from '../args.ts'

const NAME_CHARS_MAX = 512
const POOL_SNAPS_MAX = 1024
type Mode = Pick<Pool, 'name' | 'flags' | 'snapSeq'>
/** @throws SepiolaError EINVAL with Ceph's message. */
function mustBeSelfManaged({ name, flags }: Mode): void {
  if ((flags & PoolFlag.poolSnaps) !== 0) throw invalid(`pool ${name} is in pool snaps mode`)
}
function mustBePoolManaged({ name, flags, snapSeq }: Mode): void {
  // Pools of earlier versions, and pools that have only reserved ids, have no flag. Their snapshots are self-managed.
  const isSelfManaged = (flags & PoolFlag.selfmanagedSnaps) !== 0 || (snapSeq > 0 && (flags & PoolFlag.poolSnaps) === 0)
  if (isSelfManaged) throw invalid(`pool ${name} is in unmanaged snaps mode`)
}

/**
 * Allocates an id of a file system's first data pool. Writes to its other data pools carry the same id, so it must be new in all of them.
 * Each of these pools records the ids that it skips, because the MDS may remove only those.
 */
function allocateInDataPools(pending: PendingMap, { dataPools, metadataPool }: MdsMap): number {
  const pools = dataPools.flatMap((id) => pending.pool(id) ?? []).filter(({ flags }) => (flags & PoolFlag.poolSnaps) === 0)
  const snapid = Math.max(...pools.map(({ snapSeq }) => snapSeq)) + 1
  for (const { id, snapSeq, reservedSnaps } of pools.slice(1)) {
    const ids = unionOf(reservedSnaps?.metadataPool === metadataPool ? reservedSnaps.ids : [], [snapSeq + 1, snapid - snapSeq])
    pending.editPool(id, { snapSeq: snapid, reservedSnaps: { metadataPool, ids } })
  }
  return snapid
}

export function snapCommands(osdmap: OsdMapService, fsmap: Pick<FsMapService, 'userOf'>): Command[] {
  const poolOf = (request: CommandRequest) => {
    const pool = pendingPoolNamed(osdmap, text(request, 'pool'))
    checkPoolId(request, osdmap)
    return pool
  }
  /** As in Ceph, a key that may write in a pool may manage its self-managed snapshots, whatever its monitor capabilities are. */
  const isOpenTo: Command['isOpenTo'] = (caps, args, host) => {
    const pool = String(args['pool'])
    return caps.allowsWritingIn({ pool, applications: osdmap.map?.poolByName(pool)?.application ?? {}, host })
  }
  return [
    {
      prefix: 'osd pool selfmanaged-snap create',
      description: 'allocate a self-managed snapshot id of pool <pool>',
      args: ['pool'],
      permission: 'rw',
      isOpenTo,
      run(request) {
        const pool = poolOf(request)
        mustBeSelfManaged(pool)
        const fs = fsmap.userOf(pool.id)
        const isShared = fs?.dataPools[0] === pool.id && osdmap.pending.base.format >= 4
        const snapid = isShared ? allocateInDataPools(osdmap.pending, fs) : pool.snapSeq + 1
        osdmap.pending.editPool(pool.id, { snapSeq: snapid, flags: pool.flags | PoolFlag.selfmanagedSnaps })
        return { ...answer(request, { snapid } satisfies Replies['osd pool selfmanaged-snap create'], String(snapid)), afterCommit: true }
      },
    },
    {
      prefix: 'osd pool selfmanaged-snap rm',
      description:
        'remove self-managed snapshot <snapid> of pool <pool>, or <count> snapshots from that id on; the clones are trimmed afterwards',
      args: ['pool', 'snapid', 'count?'],
      permission: 'rw',
      isOpenTo,
      run(request) {
        const pool = poolOf(request)
        mustBeSelfManaged(pool)
        const snapid = integerArg(request, 'snapid', { min: 1 })
        const count = request.args['count'] === undefined ? 1 : integerArg(request, 'count', { min: 1 })
        const last = snapid + count - 1
        if (last > pool.snapSeq)
          throw missing(`snapshot ${last} does not exist in pool '${pool.name}': the latest snapshot id is ${pool.snapSeq}`)
        const removedSnaps = unionOf(pool.removedSnaps, [snapid, count])
        const reservedSnaps = pool.reservedSnaps && { ...pool.reservedSnaps, ids: differenceOf(pool.reservedSnaps.ids, [snapid, count]) }
        if (sizeOfIntervals(removedSnaps) > sizeOfIntervals(pool.removedSnaps))
          osdmap.pending.editPool(pool.id, { removedSnaps, ...(reservedSnaps && { reservedSnaps }) })
        return { ...answer(request, { snapid }, ''), outs: `removed snapshot ${snapid} of pool '${pool.name}'`, afterCommit: true }
      },
    },
    {
      prefix: 'osd pool mksnap',
      description: 'create snapshot <snap> of <pool>',
      args: ['pool', 'snap'],
      permission: 'rw',
      run(request, { nowMs }) {
        const pool = poolOf(request)
        // Ceph accepts the empty name.
        const name = request.speaksCeph ? (textArg(request, 'snap') ?? '') : text(request, 'snap')
        mustBePoolManaged(pool)
        // The OSDs would then ignore the snapshots of the file system.
        const fs = fsmap.userOf(pool.id)
        if (fs?.dataPools.includes(pool.id) && (pool.flags & PoolFlag.poolSnaps) === 0)
          throw new SepiolaError(
            'EOPNOTSUPP',
            `pool ${pool.name} holds the data of file system '${fs.name}'; take a snapshot of a directory instead`,
          )
        if (name.length > NAME_CHARS_MAX || /\p{Cc}/u.test(name))
          throw invalid(`invalid snapshot name '${name.slice(0, 40)}': use at most ${NAME_CHARS_MAX} characters, and no control characters`)
        const known = pool.poolSnaps.find((snap) => snap.name === name)
        if (known)
          return {
            ...answer(request, { snapid: known.id, created: false } satisfies Replies['osd pool mksnap'], ''),
            outs: `pool ${pool.name} snap ${name} already exists`,
          }
        if (pool.poolSnaps.length >= POOL_SNAPS_MAX)
          throw invalid(`pool ${pool.name} has reached the limit of ${POOL_SNAPS_MAX} snapshots; remove one with 'osd pool rmsnap'`)
        const snapSeq = pool.snapSeq + 1
        const poolSnaps = [...pool.poolSnaps, { id: snapSeq, name, stampMs: nowMs }]
        osdmap.pending.editPool(pool.id, { snapSeq, poolSnaps, flags: pool.flags | PoolFlag.poolSnaps })
        const made = answer(request, { snapid: snapSeq, created: true } satisfies Replies['osd pool mksnap'], '')
        return { ...made, outs: `created pool ${pool.name} snap ${name}`, afterCommit: true }
      },
    },
    {
      prefix: 'osd pool rmsnap',
      description: 'remove snapshot <snap> from <pool>',
      args: ['pool', 'snap'],
      permission: 'rw',
      run(request) {
        const pool = poolOf(request)
        const name = textArg(request, 'snap')
        mustBePoolManaged(pool)
        const snap = pool.poolSnaps.find((other) => other.name === name)
        if (!snap)
          return {
            ...answer(request, { removed: false } satisfies Replies['osd pool rmsnap'], ''),
            outs: `pool ${pool.name} snap ${name} does not exist`,
          }
        const poolSnaps = pool.poolSnaps.filter((other) => other !== snap)
        osdmap.pending.editPool(pool.id, { poolSnaps, removedSnaps: unionOf(pool.removedSnaps, [snap.id, 1]) })
        const gone = answer(request, { removed: true } satisfies Replies['osd pool rmsnap'], '')
        return { ...gone, outs: `removed pool ${pool.name} snap ${name}`, afterCommit: true }
      },
    },
  ]
}
