// Checkpoint markers. Each checkpoint adds its own marker to the KV store, and deletes its predecessor's marker in the same batch. If the
// KV store loses a batch but keeps a later batch, an earlier marker remains. That reveals the loss, whichever records the batch had changed.
import { type BinaryKey, MARKER_PREFIX, markerKey } from './keys.ts'
import type { KvView } from './kv-view.ts'

export const LOST_CHECKPOINT = 'the changes of an earlier checkpoint are lost, so some records are outdated'

/** Returns the keys of the markers, the newest first. An intact store has at most one marker. */
export async function readMarkers(view: KvView): Promise<BinaryKey[]> {
  const keys: BinaryKey[] = []
  for await (const { key } of view.under(MARKER_PREFIX)) keys.push(key)
  return keys
}

/** @returns the key of the new marker. */
export function replaceMarker(view: KvView, previous: BinaryKey | undefined, seq: number): BinaryKey {
  if (previous !== undefined) view.put(previous, undefined)
  const key = markerKey(seq)
  view.put(key, new Uint8Array(0))
  return key
}
