// Chooses a PG's acting members by all that its primary knows of the copies at hand.
import { type ActingChoice, chooseActing } from './choose-acting.ts'
import { chooseShards } from './choose-shards.ts'
import type { PgState } from './pg-state.ts'
import type { PgInfo } from './types.ts'

/** Of this copy, and of those on OSDs that are up. */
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
