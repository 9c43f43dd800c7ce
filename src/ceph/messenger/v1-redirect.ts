// The redirect for messenger v1 clients. Clients use v1 on port 6789 unless the address specifies v2. The monitor replies with only a
// handshake and the monmap. The map lists only v2 addresses, so the client reconnects with v2. Ceph monitors also send this map to
// unauthenticated clients.
import { utf8 } from '../../base/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { EntityKind, encode, entity, Writer, writeLegacyAddr } from '../encoding/mod.ts'
import { FEATURES } from '../maps/release.ts'
import { MON_MAP } from '../messages/maps.ts'
import { LOSSY, PRIORITY } from './control.ts'
import { sumFromZero } from './frames.ts'

const BANNER = utf8('ceph v027')
const V1Tag = { ready: 1, message: 7 } as const
const MON_CLIENT_PROTOCOL = 15
const FOOTER_COMPLETE = 1

export function v1Redirect(monitor: Endpoint, rank: number, client: Endpoint, monMap: Uint8Array): Uint8Array {
  const out = new Writer().raw(BANNER)
  writeLegacyAddr(out, monitor)
  writeLegacyAddr(out, client)
  // The fields between features and flags are the global sequence, the connect sequence, the protocol and the authorizer length.
  out.u8(V1Tag.ready).bits64(FEATURES).u32(1).u32(1).u32(MON_CLIENT_PROTOCOL).u32(0).u8(LOSSY)

  const front = encode(MON_MAP.front, monMap)
  const header = out.u8(V1Tag.message).length
  // The sequence and tid come first. The zeros are the middle length, the data length and the data offset.
  out.u64(1).u64(0).u16(MON_MAP.type).u16(PRIORITY).u16(MON_MAP.version).u32(front.length).zeros(10)
  entity.write(out, { kind: EntityKind.mon, number: rank })
  out.u16(MON_MAP.compat).u16(0)
  out.u32(sumFromZero(out.finish(header)))
  // The zeros are the middle and data checksums and a signature.
  return out.raw(front).u32(sumFromZero(front)).zeros(16).u8(FOOTER_COMPLETE).finish()
}
