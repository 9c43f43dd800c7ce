// Vouchers (MdsVoucher) let the sync of a newly created file return without waiting for the journal. The client writes the voucher with the
// file's data. If the journal loses the file and the client does not reconnect, the next MDS re-creates the file from the voucher
// (`client-replay.ts`).
import { createHmac, createSecretKey, type KeyObject, timingSafeEqual } from 'node:crypto'
import { pb } from '../../../../proto/mod.ts'
import { unlessMalformed } from '../../../base/mod.ts'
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
  /** The signing key. Node signs six times faster with a KeyObject than with raw bytes. */
  #key: KeyObject | undefined

  constructor(core: VouchersHost) {
    this.#core = core
  }
  /** Loads the file system's key from the table, or stores a new key if there is none. */
  load(rows: readonly (readonly [string, Uint8Array])[]): void {
    const core = this.#core
    const row = rows.find(([key]) => key === KEY)
    const value = row ? unseal(pb.MdsVoucherKey, row[1], TABLES.inotable, KEY).value : core.options.newKey
    this.#key = createSecretKey(value)
    if (!row) core.change('voucher key', (txn) => txn.put(TABLES.inotable, KEY, seal(pb.MdsVoucherKey, { value })))
  }

  /**
   * Creates the voucher for a new file. Only files with the default layout get one, because only those are searched for after a failover.
   */
  make(msg: pb.ClientRequest, inode: Inode, event: number): Uint8Array | undefined {
    const { ino, layout, btime } = inode.data
    if (!msg.vouch || !inode.isFile || !sameLayout(layout, this.#core.pools.defaultLayout)) return undefined
    const request = pb.ClientRequest.encode({ ...msg, releases: [], event, made: ino, stamp: btime })
    return pb.MdsVoucher.encode({ request, signature: this.#sign(request) })
  }
  /** Returns the request that created this inode, or undefined if the voucher is invalid. */
  read(voucher: Uint8Array, ino: number): pb.ClientRequest | undefined {
    return unlessMalformed(() => {
      const { request, signature } = pb.MdsVoucher.decode(voucher)
      const expected = this.#sign(request)
      if (signature.byteLength !== expected.byteLength || !timingSafeEqual(signature, expected)) return undefined
      const msg = pb.ClientRequest.decode(request)
      return msg.made === ino ? msg : undefined
    })
  }
  #sign(request: Uint8Array): Uint8Array {
    return createHmac('sha256', this.#key as KeyObject)
      .update(request)
      .digest()
  }
}
