// Ports for tests. The port of a stopped daemon looks free, so each test process reserves a range of ports and uses no other.
// A range is reserved by listening on its first port. The kernel releases it when the process exits, and concurrent test runs respect it.
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeRange, isFree } from '../../cluster/config/ports.ts'

const HOST = '127.0.0.1'
/** All ranges are below the ports that systems assign to outgoing connections and to `listen(0)`. */
const RANGES = { first: 10_000, size: 2840, count: 8 }
/** The part of a range from which clusters choose. The 400 ports after it are for tests that count up from a chosen port. */
const CLUSTER_PORTS = 2200
/** The last of those 400 ports, which `peerPorts` returns. */
const PEER_PORTS = 200
/** The end of a range, which `unusedPort` hands out. */
const SINGLE_PORTS = 239

function tryReserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const guard = createServer((socket) => socket.destroy()).unref()
    guard.once('error', () => resolve(false))
    guard.listen({ host: HOST, port, exclusive: true }, () => resolve(true))
  })
}

/** Reserves a range until this process exits, and returns it as a value for SEPIOLA_FREE_PORTS. Waits while all ranges are reserved. */
async function reserveRange(): Promise<string> {
  for (let attempt = 0; ; attempt++) {
    const first = RANGES.first + (attempt % RANGES.count) * RANGES.size
    if (await tryReserve(first)) return `${first + 1}-${first + CLUSTER_PORTS}`
    if (attempt >= RANGES.count) await sleep(100)
  }
}

let reservation: Promise<string> | undefined

/** Makes the clusters of this process and of its children choose their ports from a reserved range. */
export async function useReservedPorts(): Promise<void> {
  reservation ??= reserveRange()
  process.env['SEPIOLA_FREE_PORTS'] = await reservation
}

/** Divides the reserved range among programs that run concurrently. Each part is a value for SEPIOLA_FREE_PORTS. */
export function divideReservedPorts(parts: number): string[] {
  const [first, last] = freeRange()
  const size = Math.floor((last + 1 - first) / parts)
  return Array.from({ length: parts }, (_, part) => `${first + part * size}-${first + (part + 1) * size - 1}`)
}

/** The first and last port from which the daemons of a real Ceph choose. They skip ports that are in use. */
export function peerPorts(): [first: number, last: number] {
  const end = freeRange()[0] - 1 + RANGES.size - SINGLE_PORTS
  return [end - PEER_PORTS, end - 1]
}

let handedOut = 0

/** A port of the reserved range on which nothing listens. No cluster chooses it, and consecutive calls return different ports. */
export async function unusedPort(): Promise<number> {
  const first = freeRange()[0] - 1 + RANGES.size - SINGLE_PORTS
  for (let attempt = 0; attempt < SINGLE_PORTS; attempt++) {
    const port = first + (handedOut++ % SINGLE_PORTS)
    if (await isFree(HOST, port)) return port
  }
  throw new Error(`none of the ${SINGLE_PORTS} ports from ${first} is free`)
}
