// Until a cluster is finalized, gateways of the previous release may read every record. The gate refuses a change that they could not
// read, would ignore, or would drop when they rewrite the record. A record that already has such a feature can still be changed.
import { type FormatSource, NEWEST_FORMAT, requireFormat, requireLatestFormat } from '../../base/mod.ts'

const FORMAT = 3
/** The features that need format 4 or 5. All others need format 3. */
export const OF_FORMAT_4 = { jwtKey: 'a policy with a jwt: key', signOn: 'single sign-on' } as const
export const OF_FORMAT_5 = {
  signInRule: 'a policy with sts:DurationSeconds, or with an sts: statement that has no Resource',
  policyName: 'a policy name that IAM does not allow, or that differs from another only in case',
} as const
const isAmong = (features: Readonly<Record<string, string>>, feature: string): boolean => Object.values(features).includes(feature)
const formatOf = (feature: string): number => (isAmong(OF_FORMAT_5, feature) ? 5 : isAmong(OF_FORMAT_4, feature) ? 4 : FORMAT)

/** Returns the names of a record's features that need format 3 or later, such as 'a bucket quota'. Other entries are ignored. */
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
    if (this.#cluster) await requireLatestFormat(this.#cluster, formatOf(feature), feature)
  }
  /** Like `require`, but without asking the monitors for a newer map. */
  requireNow(feature: string): void {
    if (this.#cluster) requireFormat(this.#cluster.osdMap, formatOf(feature), feature)
  }

  /** Refuses the first feature that `after` has and `before` lacks. @throws FormatTooOld. */
  async admit<T>(featuresOf: FeaturesOf<T>, after: T, before?: T): Promise<void> {
    if (this.current >= NEWEST_FORMAT) return
    const present = before === undefined ? [] : featuresOf(before)
    for (const feature of featuresOf(after))
      if (typeof feature === 'string' && feature !== '' && !present.includes(feature)) await this.require(feature)
  }
}
