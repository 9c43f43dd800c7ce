// The zone record. Gateways and admin commands read it first, so its version keeps away a release that would damage the stored data.
import { pb } from '../../../../proto/mod.ts'
import { unless } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import type { StoreContext } from './context.ts'
import { decodeRecord, encodeRecord, SHARING_VERSION } from './layout.ts'

const ZONE_OBJECT = 'zone_info.default'

async function readOrCreate({ env, pools }: StoreContext): Promise<Uint8Array> {
  const stored = await unless(pools.root.read(ZONE_OBJECT), 'ENOENT')
  if (stored) return stored
  const zone = encodeRecord(pb.RgwZone, { name: 'default', createdMs: env.clock.now() })
  try {
    await pools.root.operate(ZONE_OBJECT, (op) => op.create({ exclusive: true }).writeFull(zone))
    return zone
  } catch (error) {
    if (!isCode(error, 'EEXIST')) throw error
    return pools.root.read(ZONE_OBJECT)
  }
}

/** Creates the record if it is missing. @throws SepiolaError EIO if it is damaged, or requires a newer release. */
export const readZone = async (context: StoreContext): Promise<pb.RgwZone> =>
  decodeRecord(pb.RgwZone, await readOrCreate(context), 'the zone record')

/**
 * Call this before data is shared. The monitors refuse only the daemons of an earlier release, whereas its commands are clients, and
 * would remove shared stripes with their first owner. The result is not remembered, because restoring a snapshot can undo it.
 */
export async function excludeEarlierReleases(context: StoreContext): Promise<void> {
  const zone = await readZone(context)
  if (zone.compat < SHARING_VERSION) await context.pools.root.writeFull(ZONE_OBJECT, encodeRecord(pb.RgwZone, zone, SHARING_VERSION))
}
