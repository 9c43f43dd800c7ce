// The check that a pool can hold image data. Its result is recorded in `rbd_info`, and librbd skips its own check if it finds that record.
import { equalBytes, utf8 } from '../../base/mod.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import { INFO } from '../records/names.ts'

const VALIDATED = utf8('overwrite validated')
/** librbd's record of a pool that has self-managed snapshots and may still lack overwrites. */
const HALF_VALIDATED = utf8('validate')

/** @throws RadosError EINVAL if the pool has pool snapshots or cannot overwrite objects. */
async function validateDataPool(io: IoCtx): Promise<void> {
  const root = io.withNamespace('')
  const record = await absent(root.read(INFO))
  if (record && equalBytes(record, VALIDATED)) return
  const refuse =
    (code: 'EINVAL' | 'EOPNOTSUPP', problem: string) =>
    (cause: unknown): never => {
      throw isCode(cause, code) ? new RadosError('EINVAL', `pool ${io.poolName} cannot hold image data: ${problem}`, { cause }) : cause
    }
  // After its first self-managed snapshot, a pool refuses pool snapshots, which would break the snapshots of images.
  const snap = await root.createSelfManagedSnap().catch(refuse('EINVAL', 'it uses pool snapshots; choose another pool'))
  await root.removeSelfManagedSnap(snap)
  await absent(
    root.operate(INFO, (op) => op.create({ exclusive: true }).write(HALF_VALIDATED, 0)),
    'EEXIST',
  )
  await root.write(INFO, VALIDATED, 0).catch(refuse('EOPNOTSUPP', 'it is erasure-coded without overwrites; set allow_ec_overwrites on it'))
}

/**
 * Prepares the pools of a new image. Sepiola's own protocol skips the check, because earlier releases created images in pools that would
 * fail it.
 */
export async function preparePools(io: IoCtx, dataIo: IoCtx): Promise<void> {
  if (io.client.protocol === 'ceph') await validateDataPool(dataIo)
  else if ((await absent(io.read(INFO))) === undefined) await io.writeFull(INFO, VALIDATED)
}
