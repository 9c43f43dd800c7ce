// Addresses of daemons and clients (entity_addr_t), IPv4 and IPv6.
import { parseAddress } from '../../base/mod.ts'
import type { Codec } from './codecs.ts'
import { BadEncoding, type Reader } from './reader.ts'
import { Writer } from './writer.ts'

export const AddrKind = { none: 0, v1: 1, v2: 2, any: 3, cidr: 4 } as const
export interface EntityAddr {
  readonly kind: number
  /** An IP address, or '' for none. Host names cannot be encoded: `localhost` becomes 127.0.0.1, and any other name becomes none. */
  readonly host: string
  readonly port: number
  readonly nonce: number
}

const IPV4 = 2
const IPV6 = 10
/** The first byte, which identifies the encoding. */
const Marker = { legacy: 0, single: 1, vector: 2 } as const
const LEGACY_SOCKET_BYTES = 128

const bigEndian16 = (reader: Reader): number => (reader.u8() << 8) | reader.u8()

function readSocket(reader: Reader, family: number): { host: string; port: number } {
  if (family !== IPV4 && family !== IPV6) return { host: '', port: 0 }
  const port = bigEndian16(reader)
  if (family === IPV4) return { host: reader.raw(4).join('.'), port }
  reader.skip(4)
  const groups = Array.from({ length: 8 }, () => bigEndian16(reader).toString(16))
  // The URL parser produces the usual compressed IPv6 form.
  return { host: new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1), port }
}

function writeSocket(writer: Writer, { host, port }: Pick<EntityAddr, 'host' | 'port'>): Writer {
  const ip = parseAddress(host === 'localhost' ? '127.0.0.1' : host)
  if (!ip) return writer.u32(0)
  const bytes = Buffer.from(ip.address.toString(16).padStart(ip.bits / 4, '0'), 'hex')
  const begin = (length: number, family: number): Writer =>
    writer
      .u32(length)
      .u16(family)
      .u8(port >>> 8)
      .u8(port)
  return ip.bits === 32 ? begin(16, IPV4).raw(bytes).zeros(8) : begin(28, IPV6).zeros(4).raw(bytes).zeros(4)
}

function readAfterMarker(marker: number, reader: Reader): EntityAddr {
  if (marker === Marker.single) {
    return reader.section(1, () => ({ kind: reader.u32(), nonce: reader.u32(), ...readSocket(reader, reader.u32() && reader.u16()) }))
  }
  if (marker !== Marker.legacy) throw new BadEncoding(`invalid address: unknown marker byte ${marker}`)
  reader.skip(3)
  const nonce = reader.u32()
  const end = reader.offset + LEGACY_SOCKET_BYTES
  const socket = readSocket(reader, bigEndian16(reader))
  reader.skip(end - reader.offset)
  return { kind: socket.host === '' ? AddrKind.none : AddrKind.v1, nonce, ...socket }
}

export const addr: Codec<EntityAddr> = {
  absent: { kind: AddrKind.none, host: '', port: 0, nonce: 0 },
  read: (r) => readAfterMarker(r.u8(), r),
  write: (w, value) => w.u8(Marker.single).section(1, 1, () => writeSocket(w.u32(value.kind).u32(value.nonce), value)),
}

/** Writes an address in the messenger v1 format, with nonce 0. The address family is big-endian in this format. */
export function writeLegacyAddr(writer: Writer, at: Pick<EntityAddr, 'host' | 'port'>): void {
  const socket = writeSocket(new Writer(), at).zeros(LEGACY_SOCKET_BYTES).finish(4)
  socket.subarray(0, 2).reverse()
  writer.zeros(8).raw(socket.subarray(0, LEGACY_SOCKET_BYTES))
}

export const addrs: Codec<readonly EntityAddr[]> = {
  absent: [],
  read(r) {
    const marker = r.u8()
    return marker === Marker.vector ? r.list(addr.read) : [readAfterMarker(marker, r)]
  },
  write: (w, values) => w.u8(Marker.vector).list(values, (value) => addr.write(w, value)),
}
