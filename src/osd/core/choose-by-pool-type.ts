// Selection of a PG's acting set from the infos that the primary has, with the algorithm for the pool's type.
import { type ActingChoice, chooseActing } from './choose-acting.ts'
import { chooseShards } from './choose-shards.ts'
import type { PgState } from './pg-state.ts'
import type { PgInfo } from './types.ts'

/** Returns this OSD's info and the infos of all peers that are up. */
export function allInfos({ whoami, info: own, peerInfo, map }: PgState): Map<number, PgInfo> {
  const infos = new Map<number, PgInfo>([[whoami, own]])
  for (const [osd, info] of peerInfo) if (map.isUp(osd)) infos.set(osd, info)
  return infos
}

export function chooseFor(core: PgState): ActingChoice | undefined {
  const { dataChunks, now, poolSize } = core
  if (dataChunks === undefined) return chooseActing(allInfos(core), now, poolSize)
  return chooseShards(allInfos(core), now, poolSize, dataChunks)
}
