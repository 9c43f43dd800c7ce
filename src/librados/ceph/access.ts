// The addresses, credentials and settings with which a client connects through Ceph's protocol.
import type { Endpoint } from '../../env/mod.ts'

type ConnectionMode = 'crc' | 'secure'

/** The lists are in order of preference. */
export interface CephAccess {
  /** The addresses of messenger v2. */
  readonly monitors: readonly Endpoint[]
  /** The entity's key, as a keyring holds it. Undefined if only the method `none` can be used. */
  readonly key: Uint8Array | undefined
  readonly authMethods: readonly ('cephx' | 'none')[]
  readonly monModes: readonly ConnectionMode[]
  readonly osdModes: readonly ConnectionMode[]
  /** The reason why there is no key. */
  readonly missingKey?: string | undefined
}
