// Vouchers (MdsVoucher): with one, a file that has just been made, written and synced need not wait for the journal. Its client writes it along with the data. Should the
// journal lose the file and its client not come back, an MDS that takes over makes the file again from there (`client-replay.ts`).
import { createHmac, createSecretKey, type KeyObject, timingSafeEqual } from 'node:crypto'
import { pb } from '../../../../proto/mod.ts'
import { sameLayout, seal, TABLES, unseal } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'

const KEY = 'key'

export interface VouchersHost extends PartHost {
  readonly options: Pick<CoreOptions, 'newKey'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
}

export class Vouchers {
  readonly #core: VouchersHost
  /** As an object: Node takes six times as long to sign with bytes. */
  #key: KeyObject | undefined

  constructor(core: VouchersHost) {
    this.#core = core
  }
  /** The file system's key, as the table has it; one that has none yet gets it now. */
  load(rows: readonly (readonly [string, Uint8Array])[]): void {
    const core = this.#core
    const row = rows.find(([key]) => key === KEY)
    const value = row ? unseal(pb.MdsVoucherKey, row[1], TABLES.inotable, KEY).value : core.options.newKey
    this.#key = createSecretKey(value)
    if (!row) core.change('voucher key', (txn) => txn.put(TABLES.inotable, KEY, seal(pb.MdsVoucherKey, { value })))
  }

  /** For a file that this request makes with that event. Only files in the default layout are looked for after a take-over. */
  make(msg: pb.ClientRequest, inode: Inode, event: number): Uint8Array | undefined {
    const { ino, layout, btime } = inode.data
    if (!msg.vouch || !inode.isFile || !sameLayout(layout, this.#core.pools.defaultLayout)) return undefined
    const request = pb.ClientRequest.encode({ ...msg, releases: [], event, made: ino, stamp: btime })
    return pb.MdsVoucher.encode({ request, signature: this.#sign(request) })
  }
  /** The request that made the file with this number; undefined: none that an MDS has vouched for. */
  read(voucher: Uint8Array, ino: number): pb.ClientRequest | undefined {
    try {
      const { request, signature } = pb.MdsVoucher.decode(voucher)
      const expected = this.#sign(request)
      if (signature.byteLength !== expected.byteLength || !timingSafeEqual(signature, expected)) return undefined
      const msg = pb.ClientRequest.decode(request)
      return msg.made === ino ? msg : undefined
    } catch {
      return undefined
    }
  }
  #sign(request: Uint8Array): Uint8Array {
    return createHmac('sha256', this.#key as KeyObject)
      .update(request)
      .digest()
  }
}
