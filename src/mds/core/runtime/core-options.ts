// The options of an MDS that holds a rank. The file system's settings may change while it runs.
export interface CoreOptions {
  /** Incremented each time that an MDS takes over the rank. */
  readonly incarnation: number
  readonly metadataPool: number
  /** The first pool is the default. */
  readonly dataPools: readonly { readonly id: number; readonly name: string }[]
  readonly maxFileSize: number
  readonly sessionTimeoutMs: number
  readonly sessionAutocloseMs: number
  /** The maximum number of cached inodes. */
  readonly cacheMax: number
  readonly capsPerClientMax: number
  /** A dirfrag with more than `splitSize` entries is split. Two siblings with fewer than `mergeSize` in total are merged. */
  readonly splitSize: number
  readonly mergeSize: number
  readonly reconnectTimeoutMs: number
  /** The time when the cluster was last restored to a saved state, or 0 or absent if never. Older sessions are invalid. */
  readonly restoredMs?: number
  /** Whether the restored journal contains every change that was acknowledged to clients. */
  readonly isRestoredWhole?: boolean
  readonly fsName: string
  /** The OSDMap epoch at takeover. That map includes all earlier blocklist entries. */
  readonly osdEpoch: number
  /** Random bytes for the voucher key, used if the file system has none yet. */
  readonly newKey: Uint8Array
}
