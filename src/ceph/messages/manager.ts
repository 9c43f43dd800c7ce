// Messages between clients and a manager. For messages from clients, the tables end at the last field that is used.
import { bytes, list, map, optional, section, str, struct, u32 } from '../encoding/mod.ts'

const texts = map(str, str)

/** `registered` is set by rados_service_register. */
export const MGR_OPEN = {
  type: 0x700,
  version: 3,
  compat: 1,
  front: struct({ daemon: str, service: str, registered: optional(struct({ metadata: texts, status: texts })) }),
} as const
/** Requests a report every `seconds` seconds, with the counters of at least `leastPriority`. */
export const MGR_CONFIGURE = { type: 0x701, version: 2, compat: 1, front: struct({ seconds: u32, leastPriority: u32 }) } as const
export const MGR_REPORT = {
  type: 0x702,
  version: 9,
  compat: 1,
  front: struct({
    daemon: str,
    newCounters: list(section(3, 1, {})),
    counters: bytes,
    oldCounters: list(str),
    service: str,
    status: optional(texts),
  }),
} as const
/** A service sends this when it shuts down, and waits for the echo. */
export const MGR_CLOSE = { type: 0x708, version: 1, compat: 1 } as const
