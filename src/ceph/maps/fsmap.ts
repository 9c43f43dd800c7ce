// The conversion of Sepiola's FSMap to the three maps that Ceph's clients subscribe to. Every map carries the FSMap's epoch.
import type { FSMap, MdsInfo, MdsMap, MdsState } from '../../maps/mod.ts'
import { AddrKind, addr, type Input, timeOf } from '../encoding/mod.ts'
import { canonical, encodeChecked } from './checked-encoding.ts'
import { type fsMapTable, type fsMapUserTable, type mdsInfoTable, mdsMapTable, NONE } from './fsmap-table.ts'
import { FEATURES } from './release.ts'

const STATES: Readonly<Record<MdsState, number>> = {
  'down:dne': 0,
  'up:boot': -4,
  'up:standby': -5,
  'up:creating': -6,
  'up:replay': 8,
  'up:reconnect': 10,
  'up:rejoin': 11,
  'up:clientreplay': 12,
  'up:active': 13,
  'up:stopping': 14,
  'down:damaged': 15,
}
const Flag = { notJoinable: 1, allowSnaps: 2, allowMultiMdsSnaps: 16 } as const

/** Rounds down, because a client must not trust its capabilities for longer than the MDS honours them. */
const wholeSeconds = (ms: number): number => Math.min(Math.floor(ms / 1000), 0xffff_ffff)

function daemonEntry(mds: MdsInfo): readonly [number, Input<typeof mdsInfoTable>] {
  const { gid, name, rank, incarnation, stateSeq } = mds
  const addrs = mds.addr ? [canonical(addr, { ...mds.addr, kind: AddrKind.v2 })] : []
  const laggySince = timeOf(mds.laggySinceMs)
  return [gid, { gid, name, rank, incarnation, state: STATES[mds.state], stateSeq, addrs, laggySince, features: FEATURES }]
}

/** Without a file system the map has no ranks, from which a client concludes that no MDS is available. */
export function cephMdsMap(map: FSMap, fs: MdsMap | undefined): Uint8Array {
  const { epoch } = map
  if (!fs) return encodeChecked('mdsmap', mdsMapTable, { epoch, metadataPool: NONE })
  const { name, maxFileSize, maxMds, dataPools, metadataPool, failed, stopped, damaged, lastFailureOsdEpoch } = fs
  const holders = map.holders(fs.fscid)
  const ranksIn = [...new Set([...holders.map(({ rank }) => rank), ...failed, ...damaged])].sort((a, b) => a - b)
  return encodeChecked('mdsmap', mdsMapTable, {
    ...{ epoch, name, maxFileSize, maxMds, dataPools, metadataPool, failed, stopped, damaged, lastFailureOsdEpoch },
    flags: Flag.allowSnaps | Flag.allowMultiMdsSnaps | (fs.isJoinable ? 0 : Flag.notJoinable),
    sessionTimeoutSeconds: wholeSeconds(fs.sessionTimeoutMs),
    sessionAutocloseSeconds: wholeSeconds(fs.sessionAutocloseMs),
    daemons: holders.map(daemonEntry),
    created: timeOf(fs.createdMs),
    modified: timeOf(fs.modifiedMs),
    in: ranksIn,
    incarnations: ranksIn.map((rank) => [rank, fs.incarnations] as const),
    up: holders.map(({ rank, gid }) => [rank, gid] as const),
    isEnabled: true,
  })
}

export const cephFsMapUser = ({ epoch, filesystems }: FSMap): Input<typeof fsMapUserTable> => ({
  epoch,
  defaultFscid: filesystems[0]?.fscid ?? NONE,
  filesystems: filesystems.map(({ fscid, name }) => ({ fscid, name })),
})

export function cephFsMap(map: FSMap): Input<typeof fsMapTable> {
  const { epoch, nextFscid, filesystems, standbys } = map
  const holders = filesystems.flatMap(({ fscid }) => map.holders(fscid))
  return {
    epoch,
    nextFscid,
    defaultFscid: filesystems[0]?.fscid ?? NONE,
    allowsSeveral: true,
    filesystems: filesystems.map((fs) => ({ fscid: fs.fscid, mdsMap: cephMdsMap(map, fs) })),
    roles: [...holders.map(({ gid, fscid }) => [gid, fscid] as const), ...standbys.map(({ gid }) => [gid, NONE] as const)],
    standbys: standbys.map(daemonEntry),
    standbyEpochs: standbys.map(({ gid }) => [gid, epoch] as const),
    everAllowedSeveral: filesystems.length > 1,
  }
}
