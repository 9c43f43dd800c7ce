// Until a cluster is finalized, gateways of the previous release may read every record. The gate refuses a change that they could not
// read, would ignore, or would drop when they rewrite the record. A record that already has such a feature can still be changed.
import { type FormatSource, NEWEST_FORMAT, requireFormat, requireLatestFormat } from '../../base/mod.ts'

const FORMAT = 3

/** Returns the names of a record's features that need format 3, such as 'a bucket quota'. Other entries are ignored. */
export type FeaturesOf<T> = (record: T) => readonly unknown[]

export class FormatGate {
  readonly #cluster: FormatSource | undefined

  /** @param rados a connection without an OSD map allows everything. */
  constructor(rados: Partial<FormatSource> = {}) {
    this.#cluster = rados.osdMap && (rados as FormatSource)
  }

  /** The cluster's format. */
  get current(): number {
    return this.#cluster?.osdMap.format ?? NEWEST_FORMAT
  }
  /** True if the cluster uses format 3. */
  get isOpen(): boolean {
    return (this.#cluster?.osdMap.format ?? FORMAT) >= FORMAT
  }

  /** @throws FormatTooOld. */
  async require(feature: string): Promise<void> {
    if (this.#cluster) await requireLatestFormat(this.#cluster, FORMAT, feature)
  }
  /** Like `require`, but without asking the monitors for a newer map. */
  requireNow(feature: string): void {
    if (this.#cluster) requireFormat(this.#cluster.osdMap, FORMAT, feature)
  }

  /** Refuses the first feature that `after` has and `before` lacks. @throws FormatTooOld. */
  async admit<T>(featuresOf: FeaturesOf<T>, after: T, before?: T): Promise<void> {
    if (this.isOpen) return
    const present = before === undefined ? [] : featuresOf(before)
    const added = featuresOf(after).find((feature) => typeof feature === 'string' && feature !== '' && !present.includes(feature))
    if (added) await this.require(added as string)
  }
}
