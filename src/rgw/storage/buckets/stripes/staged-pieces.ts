// Stores an upload's pieces on a server's own OSD. Each piece goes from its slot to reserved blocks, and one transaction commits all pieces
// of a head or a stripe. The head needs no memory, so it can hold a whole object of moderate size, which then needs no garbage collection.
import type { Staging } from '../../../../librados/contract/local.ts'
import type { IoCtx } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { stripeName } from '../layout.ts'
import type { Destination, HeadData, StripeWriterOptions, TrackWrite } from './destination.ts'
import type { UploadBuffer } from './upload-buffer.ts'

/** The limits of an object that is stored whole in its head. Common clients upload larger files in parts. */
const WHOLE_STRIPES_MAX = 4
const WHOLE_BYTES_MAX = 16 << 20

export class StagedPieces implements Destination {
  readonly headSize: number
  readonly takesSlots = true
  readonly heldBytes = 0
  readonly #pool: IoCtx
  readonly #options: StripeWriterOptions
  readonly #track: TrackWrite
  readonly #stage: (oid: string) => Staging
  readonly #head: Staging
  #stripe: Staging
  #stripes = 0
  #begun: Promise<void> | undefined

  constructor(context: StoreContext, stage: (oid: string) => Staging, options: StripeWriterOptions, track: TrackWrite) {
    const { headSize, expectedBytes = 0 } = options
    const ofOsd = Math.min(context.options.get('osd_max_write_size_bytes'), context.options.get('osd_max_object_size_bytes'))
    const isWhole = expectedBytes <= Math.min(WHOLE_BYTES_MAX, WHOLE_STRIPES_MAX * headSize, ofOsd)
    this.headSize = isWhole ? Math.max(headSize, expectedBytes) : headSize
    this.#pool = context.pools.data
    this.#options = options
    this.#track = track
    this.#stage = stage
    this.#head = stage(this.#stripeName)
    this.#stripe = stage(this.#stripeName)
  }

  get head(): HeadData {
    return this.#head.length > 0 ? this.#head : []
  }
  get #stripeName(): string {
    return stripeName(this.#options.bucketId, this.#options.tag, this.#stripes)
  }

  add(piece: UploadBuffer): void {
    const target = this.#head.length < this.headSize ? this.#head : this.#stripe
    this.#track(target.append(piece.data).finally(() => piece.release()))
    if (this.#stripe.length === this.#options.stripeSize) this.end()
  }

  /** Every piece is written as soon as it is added. */
  flush(): void {}

  end(): void {
    const stripe = this.#stripe
    if (stripe.length === 0) return
    this.#track(this.#commit(this.#stripeName, stripe).finally(() => stripe.release()))
    this.#stripes++
    this.#stripe = this.#stage(this.#stripeName)
  }

  async #commit(name: string, stripe: Staging): Promise<void> {
    const { beforeStripes, signal } = this.#options
    this.#begun ??= beforeStripes()
    await this.#begun
    await this.#pool.operate(name, (op) => op.writeFull(stripe), { signal })
  }

  close(): void {
    this.#head.release()
    this.#stripe.release()
  }
}
