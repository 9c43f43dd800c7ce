// Structured outputs of steps.
import { addr, cookie, entity, list, map, s64, section, str, struct, u32, u64 } from '../../encoding/mod.ts'
import { objectPosition } from './object-ids.ts'

/** obj_list_snap_response_t: clones and their snapshots oldest first, then the head. */
export const snapList = section(2, 1, {
  clones: list(section(1, 1, { id: s64, snaps: list(u64), overlap: map(u64, u64), size: u64 })),
  seq: u64,
})

/** obj_list_watch_response_t. */
export const watcherList = section(1, 1, { watchers: list(section(2, 1, { entity, cookie, timeoutSeconds: u32, addr })) })

/** pg_nls_response_t. */
export const objectList = section(1, 1, { next: objectPosition, objects: list(struct({ namespace: str, name: str, key: str })) })
