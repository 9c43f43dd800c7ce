// Messages that every daemon accepts: `ceph tell` and pings.
import { list, s32, str, struct, uuid } from '../encoding/mod.ts'

export const PING = { type: 2, version: 1, compat: 1 } as const
/** The data segment is the input file. */
export const COMMAND = { type: 97, version: 1, compat: 1, front: struct({ fsid: uuid, parts: list(str) }) } as const
/** The data segment is the output. */
export const COMMAND_REPLY = { type: 98, version: 1, compat: 1, front: struct({ result: s32, text: str }) } as const
