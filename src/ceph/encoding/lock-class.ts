// The inputs and outputs of the object class `lock`.
import { addr } from './addresses.ts'
import { converted, list, map, section, str, u8 } from './codecs.ts'
import { entity, milliseconds, time, timeOf } from './identifiers.ts'

/** Rounded up, because 0 means that the lock never expires. */
const duration = converted(time, ({ seconds, nanoseconds }) => seconds * 1000 + Math.ceil(nanoseconds / 1e6), timeOf)
const holding = { name: str, type: u8, cookie: str, tag: str }
export const lockMethods = {
  lock: section(1, 1, { ...holding, description: str, durationMs: duration, flags: u8 }),
  unlock: section(1, 1, { name: str, cookie: str }),
  breakLock: section(1, 1, { name: str, entity, cookie: str }),
  getInfo: section(1, 1, { name: str }),
  assertLocked: section(1, 1, holding),
  setCookie: section(1, 1, { ...holding, newCookie: str }),
  names: section(1, 1, { names: list(str) }),
  info: section(1, 1, {
    lockers: map(section(1, 1, { entity, cookie: str }), section(1, 1, { expiresMs: milliseconds, addr, description: str })),
    type: u8,
    tag: str,
  }),
}
