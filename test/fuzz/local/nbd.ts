// NBD over a loopback socket: option haggling, then requests to a device in memory.
import assert from 'node:assert/strict'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { startNbd } from '../../../src/rbd/mod.ts'
import { MemoryDevice, MemoryExports } from '../../support/memory-device.ts'
import { infoData, metaData, optionBytes, requestBytes } from '../../support/nbd-client.ts'
import { checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import { cutAt, exchange } from '../engine/exchange.ts'
import { LOOPBACK } from '../engine/isolation.ts'
import type { Target } from '../engine/target.ts'
import { EXTREMES, mutateBytes } from '../mutate/bytes.ts'
import { oddText } from '../mutate/text.ts'

const Option = { exportName: 1, list: 3, startTls: 5, info: 6, go: 7, structured: 8, listMeta: 9, setMeta: 10, extendedHeaders: 11 }
const [WRITE, DISCONNECT] = [1, 2]
const SIZE = 4 << 20
const CLIENT_FLAGS = Buffer.of(0, 0, 0, 3)
const GO = optionBytes(Option.go, infoData('disk', 3))
/** Its answer shows that the server has followed the stream up to here. */
const LAST_COOKIE = 0x0102030405060708n
const LAST = Buffer.concat([requestBytes(0, LAST_COOKIE, 0, 512), requestBytes(DISCONNECT, 0n, 0, 0)])
const mutate = (draw: Draw, bytes: Uint8Array): Buffer => mutateBytes(draw, bytes, { isBigEndian: true })

function option(draw: Draw): Buffer {
  const name = draw.chance(0.8) ? 'disk' : oddText(draw)
  const queries = metaData(name, ...draw.list(0, 2, () => draw.pick(['base:allocation', 'base:', oddText(draw)])))
  const [code, data] = draw.pick<[number, Buffer?]>([
    [Option.structured],
    [Option.structured],
    [draw.pick(Object.values(Option))],
    [Option.info, infoData(name, 0, 1, 2, 3)],
    [Option.listMeta, queries],
    [Option.setMeta, queries],
  ])
  return optionBytes(code, data && draw.chance(0.3) ? mutate(draw, data) : data)
}

function command(draw: Draw): Buffer {
  const type = draw.pick([0, WRITE, 3, 4, 5, 6, 7, draw.below(12)])
  const number = (bits: number): bigint =>
    BigInt.asUintN(bits, draw.chance(0.7) ? draw.pick([0n, 512n, 4096n, BigInt(SIZE - 512)]) : draw.pick(EXTREMES))
  const [offset, length] = [number(64), Number(number(32))]
  const data = type === WRITE ? Buffer.alloc(Math.min(length, 70_000), 1) : undefined
  return requestBytes(type, 1n, offset, length, draw.pick([0, 0, 0, 1 << draw.below(16)]), data)
}

export const target: Target<{ bytes: Uint8Array; cuts: number[] }> = async ({ log }) => {
  const exports = new MemoryExports().add('disk', () => new MemoryDevice('disk', SIZE))
  const server = await startNbd({ env: createNodeEnv(), exports, listen: [{ host: LOOPBACK, port: 0 }], log })
  const { port } = server.addresses[0] as { port: number }
  async function send({ bytes, cuts }: { bytes: Uint8Array; cuts: number[] }): Promise<boolean> {
    const { bytes: answer } = await exchange(port, cutAt(bytes, cuts), true)
    exports.opened.length = 0
    checkText('the answer', answer.toString('latin1'))
    return answer.includes(LAST.subarray(8, 16))
  }
  return {
    send,
    generate(draw) {
      const start = draw.chance(0.8) ? GO : optionBytes(Option.exportName, Buffer.from('disk'))
      const parts = [CLIENT_FLAGS, ...draw.list(0, 4, () => option(draw)), start, ...draw.list(1, 5, () => command(draw))]
      const at = draw.below(parts.length)
      return { bytes: Buffer.concat([...(draw.chance(0.5) ? parts.with(at, mutate(draw, parts[at]!)) : parts), LAST]), cuts: draw.cuts() }
    },
    async probe() {
      const { bytes } = await exchange(port, [Buffer.concat([CLIENT_FLAGS, GO, LAST])], false)
      assert(bytes.includes(LAST.subarray(8, 16)), 'a valid read got no answer')
    },
    stop: () => server.stop(0),
  }
}
