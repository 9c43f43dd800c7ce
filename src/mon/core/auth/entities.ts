// The entities of the auth service, and what its commands need to read and change them.
export interface Entity {
  readonly key: Uint8Array
  /** Replaces the key as soon as the entity authenticates with it. */
  readonly pendingKey?: Uint8Array | undefined
  readonly caps: Readonly<Record<string, string>>
}

/** The text formats of keyrings and keys, implemented in src/msg. */
export interface KeyringCodec {
  parse(text: string): ReadonlyMap<string, Entity>
  format(keyring: ReadonlyMap<string, Entity>): string
  formatKey(key: Uint8Array): string
  /** Returns the form of a key that Ceph clients can read. Both forms authenticate the entity. */
  cephKeyOf(key: Uint8Array): Uint8Array
}

export interface EntityTable {
  committed(): ReadonlyMap<string, Entity>
  /** Returns the entity as it will be once pending changes are committed. */
  current(name: string): Entity | undefined
  put(name: string, entity: Entity): void
  remove(name: string): void
  /** Returns the cluster's format. */
  format(): number
}

export const sortedCaps = (caps: Entity['caps']): Record<string, string> =>
  Object.fromEntries(Object.entries(caps).sort(([a], [b]) => (a < b ? -1 : 1)))
