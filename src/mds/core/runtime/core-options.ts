// The options with which an MDS takes a rank. Settings of the file system may change while it holds it.
export interface CoreOptions {
  /** Counts holders of the rank. */
  readonly incarnation: number
  readonly metadataPool: number
  /** The first is the default one. */
  readonly dataPools: readonly { readonly id: number; readonly name: string }[]
  readonly maxFileSize: number
  readonly sessionTimeoutMs: number
  readonly sessionAutocloseMs: number
  /** Inodes in the cache. */
  readonly cacheMax: number
  readonly capsPerClientMax: number
  /** Names in a fragment above which it is split, and below which two are merged. */
  readonly splitSize: number
  readonly mergeSize: number
  readonly reconnectTimeoutMs: number
  /** When the cluster was last put back to a state; absent or 0: never. Sessions from before that are of another world. */
  readonly restoredMs?: number
  /** The journal of that state has all that clients were told. */
  readonly isRestoredWhole?: boolean
  readonly fsName: string
  /** The OSDMap at take-over: it has all that was fenced off before. */
  readonly osdEpoch: number
  /** Random bytes, for a file system that has no key of its own yet. */
  readonly newKey: Uint8Array
}
