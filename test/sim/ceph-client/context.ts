// The context that all parts of a client share: its environment, identity, configuration and counters.
import type { Endpoint, Env } from '../../../src/env/mod.ts'

export interface Settings {
  readonly monitors: readonly Endpoint[]
  /** "admin" for client.admin. */
  readonly id: string
  /** The key, of either type, as a keyring stores it. */
  readonly key: Uint8Array
  /** True for secure mode only, false for CRC mode only. */
  readonly secure: boolean
  /** Whether the client requests tickets for the MDS. */
  readonly usesFiles?: boolean
  /** The factor by which every interval is shorter than Ceph's default, as a ceph.conf could set it. */
  readonly speedup: number
  /** Counts an event, so that a run can report which paths it has covered. */
  readonly count: (what: string) => void
}
export interface Context extends Settings {
  readonly env: Env
  readonly nonce: number
  /** The client's IP address as the first daemon saw it. */
  host: string | undefined
}
