// The voucher of an ordered store: a record whose presence proves that nothing but the store's owner has changed the other records.
//
// The owner writes the voucher after it has checked all records, and need not check them again while the voucher is there. The store deletes
// it when it opens and cannot show that its files are as they were left, and before the first write of any other program. The deletion is
// itself a record, so the doubt outlasts the process that had it.
import type { Kv, KvOpenOptions } from '../types.ts'

/** It sorts after the keys of all owners, where the checks of earlier releases do not look. */
export const VOUCHER_KEY: Uint8Array = Buffer.from('\xffvoucher', 'latin1')

/**
 * Completes a store that has deleted its voucher if it could not verify its files.
 * @param hasVoucher whether the voucher is still there.
 */
export function guardVoucher(kv: Kv, hasVoucher: boolean, { isOwner = false }: KvOpenOptions): Kv {
  if (isOwner || !hasVoucher) return Object.assign(kv, { voucherKey: VOUCHER_KEY })
  const batch = kv.batch.bind(kv)
  const deleteRange = kv.deleteRange.bind(kv)
  let deletion: Promise<void> | undefined
  /** Writes take effect in the order of their calls, so no crash keeps the write and loses the deletion. */
  const withoutVoucher = async (write: () => Promise<void>): Promise<void> => {
    deletion ??= batch([{ type: 'del', key: VOUCHER_KEY }], { sync: false })
    await Promise.all([deletion, write()])
  }
  const guarded: Pick<Kv, 'voucherKey' | 'batch' | 'deleteRange'> = {
    voucherKey: VOUCHER_KEY,
    batch: (ops, options) => withoutVoucher(() => batch(ops, options)),
    deleteRange: (range) => withoutVoucher(() => deleteRange(range)),
  }
  return Object.assign(kv, guarded)
}
