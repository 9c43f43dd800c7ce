// The interface of a service that holds master keys: the cluster's own keys, or Vault.

export interface SealedKey {
  readonly key: Uint8Array
  readonly sealed: Uint8Array
  readonly master: string
  readonly vault: boolean
}
/** An external key management service. */
export interface KeyService {
  readonly isNamed: boolean
  create(name: string, context: string): Promise<SealedKey>
  open(sealed: Omit<SealedKey, 'key'>, context: string): Promise<Uint8Array>
}
