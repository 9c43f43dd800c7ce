// A monitor's whole answer in messenger v1, which clients speak to port 6789 unless its address says v2: a handshake and the monmap. The map
// names v2 addresses alone, so the client comes again in that version. Ceph's monitors, too, tell anybody this map.
import { utf8 } from '../../base/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { EntityKind, encode, entity, Writer, writeLegacyAddr } from '../encoding/mod.ts'
import { MON_MAP } from '../messages/maps.ts'
import { FEATURES, LOSSY, PRIORITY } from './control.ts'
import { sumFromZero } from './frames.ts'

const BANNER = utf8('ceph v027')
const V1Tag = { ready: 1, message: 7 } as const
const MON_CLIENT_PROTOCOL = 15
const FOOTER_COMPLETE = 1

export function v1Redirect(monitor: Endpoint, rank: number, client: Endpoint, monMap: Uint8Array): Uint8Array {
  const out = new Writer().raw(BANNER)
  writeLegacyAddr(out, monitor)
  writeLegacyAddr(out, client)
  // Between features and flags: global sequence, connect sequence, protocol, and the length of an authorizer.
  out.u8(V1Tag.ready).bits64(FEATURES).u32(1).u32(1).u32(MON_CLIENT_PROTOCOL).u32(0).u8(LOSSY)

  const front = encode(MON_MAP.front, monMap)
  const header = out.u8(V1Tag.message).length
  // Sequence and tid come first; the zeros are lengths of middle and data, and the data's offset.
  out.u64(1).u64(0).u16(MON_MAP.type).u16(PRIORITY).u16(MON_MAP.version).u32(front.length).zeros(10)
  entity.write(out, { kind: EntityKind.mon, number: rank })
  out.u16(MON_MAP.compat).u16(0)
  out.u32(sumFromZero(out.finish(header)))
  // The zeros are checksums of middle and data, and a signature.
  return out.raw(front).u32(sumFromZero(front)).zeros(16).u8(FOOTER_COMPLETE).finish()
}
