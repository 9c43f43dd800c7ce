// Finds free TCP ports, and reports the ports that are in use.

import { randomInt } from 'node:crypto'
import type { Server } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { causedBy } from '../../src/base/causes.ts'
import { type ErrorCode, isExpected, SepiolaError, unless } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import { holdPort, listenFailure, whyPortIsDenied } from '../../src/env/node/ports.ts'
import { ownAddressesText } from './addresses.ts'

/** Returns undefined if the port is in use. @throws SepiolaError EACCES (the system denies the port), EINVAL. */
function tryListen(host: string, port: number): Promise<Server | undefined> {
  return holdPort(host, port).catch((cause: NodeJS.ErrnoException) => {
    const text =
      cause.code === 'EADDRNOTAVAIL'
        ? `cannot listen on ${host}: it is not a local address (${ownAddressesText()}). If the machine's address has changed, pass --host`
        : `cannot listen on ${host}:${port}: ${listenFailure(cause, port)}`
    throw new SepiolaError(cause.code === 'EACCES' ? 'EACCES' : 'EINVAL', text, { cause })
  })
}
const close = (server: Server): Promise<void> => new Promise((resolve) => server.close(() => resolve()))

/** @throws SepiolaError EACCES (the system denies the port), EINVAL. */
export async function isFree(host: string, port: number): Promise<boolean> {
  const server = await tryListen(host, port)
  if (server) await close(server)
  return server !== undefined
}

/** Like `isFree`, for a caller that can choose another port. A port that the system has reserved counts as taken. */
export const isAvailable = async (host: string, port: number): Promise<boolean> => (await unless(isFree(host, port), 'EACCES')) === true

/**
 * Returns the range from which free ports are chosen. The default is below the ephemeral range, so that a restarting daemon finds its port
 * still free.
 * @throws SepiolaError EINVAL.
 */
export function freeRange(text = process.env['SEPIOLA_FREE_PORTS'] || '10000-31999'): readonly [first: number, last: number] {
  const [first = 0, last = 0] = /^\s*(\d+)-(\d+)\s*$/.exec(text)?.slice(1).map(Number) ?? []
  if (first >= 1 && first <= last && last <= 65_535) return [first, last]
  throw new SepiolaError('EINVAL', `SEPIOLA_FREE_PORTS must be a range of ports such as 20000-20999, not ${JSON.stringify(text)}`)
}

/** The unprivileged ports to which browsers and `fetch` refuse to connect (Fetch Standard, "Port blocking"). */
const BLOCKED_PORTS: ReadonlySet<number> = new Set([
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
])
const isUsable = (port: number, taken: readonly number[]): boolean => port <= 65_535 && !BLOCKED_PORTS.has(port) && !taken.includes(port)

/** Returns `count` distinct free ports that are not in `taken`, and that browsers connect to. */
export async function freePorts(host: string, count: number, taken: readonly number[] = []): Promise<number[]> {
  const found = new Map<number, Server>()
  const [first, last] = freeRange()
  for (let tries = 0; found.size < count; tries++) {
    if (tries > 20 * count + 100) {
      await Promise.all([...found.values()].map(close))
      throw new SepiolaError(
        'EBUSY',
        `cannot find ${count} free ports on ${host} between ${first} and ${last}; they are in use, or the system denies them: set SEPIOLA_FREE_PORTS to another range`,
      )
    }
    const port = randomInt(first, last + 1)
    const server = found.has(port) || !isUsable(port, taken) ? undefined : await unless(tryListen(host, port), 'EACCES')
    if (server) found.set(port, server)
  }
  await Promise.all([...found.values()].map(close))
  return [...found.keys()]
}

/** Returns the ports that follow `port`, or any free ports if one of those is `taken` or in use. */
export async function portsAfter(host: string, port: number, count: number, taken: readonly number[]): Promise<number[]> {
  const next = Array.from({ length: count }, (_, i) => port + 1 + i)
  const servers = await Promise.all(next.map((one) => (isUsable(one, taken) ? unless(tryListen(host, one), 'EACCES') : undefined)))
  await Promise.all(servers.map((server) => server && close(server)))
  return servers.every(Boolean) ? next : freePorts(host, count, taken)
}

/** Returns an error whose advice ends with the flag that selects another port. */
export const unusablePort = (code: ErrorCode, advice: string, flag: string): SepiolaError =>
  causedBy(new SepiolaError(code, `${advice} with ${flag}`), { kind: 'unusable-value', flag })

export const DEFAULT_PORT_BASE = 6789

/** Returns the first port of each kind of daemon, given the first monitor port. 0 means any free port. */
export const portSeries = (base: number): Record<'mon' | 'grpc' | 'osd' | 'mds', number> =>
  base === 0 ? { mon: 0, grpc: 0, osd: 0, mds: 0 } : { mon: base, grpc: base + 100, osd: base + 200, mds: base + 300 }

interface PortRequirement {
  readonly host: string
  readonly port: number
  readonly daemon: string
  readonly what: string
  readonly flag: '--port-base' | '--s3-port'
}
export const requiredPorts = (layout: ClusterLayout): PortRequirement[] => [
  ...layout.mons.flatMap(({ id, host, port, grpcPort }): PortRequirement[] => [
    { host, port, daemon: `mon.${id}`, what: `mon.${id}`, flag: '--port-base' },
    { host, port: grpcPort, daemon: `mon.${id}`, what: `mon.${id}'s gRPC`, flag: '--port-base' },
  ]),
  ...layout.osds.map(
    ({ id, host, port }): PortRequirement => ({ host, port, daemon: `osd.${id}`, what: `osd.${id}`, flag: '--port-base' }),
  ),
  ...layout.mdss.map(
    ({ id, host, port }): PortRequirement => ({ host, port, daemon: `mds.${id}`, what: `mds.${id}`, flag: '--port-base' }),
  ),
  ...layout.rgws.map(
    ({ id, host, port }): PortRequirement => ({ host, port, daemon: `rgw.${id}`, what: 'the S3 endpoint', flag: '--s3-port' }),
  ),
]
export const portsOf = (layout: ClusterLayout): number[] => requiredPorts(layout).map(({ port }) => port)

/**
 * Checks that all daemons of a cluster can listen.
 * @param held the ports that its running daemons have now.
 * @throws SepiolaError EINVAL, EACCES or EBUSY, naming the port and the daemon that needs it.
 */
export async function assertPorts(layout: ClusterLayout, held: readonly number[] = []): Promise<void> {
  const takers = new Map<string, PortRequirement>()
  for (const wanted of requiredPorts(layout)) {
    const { host, port, what, flag } = wanted
    if (port < 1 || port > 65_535)
      throw unusablePort('EINVAL', `port ${port}, needed for ${what}, is out of range: choose a lower port`, flag)
    const other = takers.get(`${host}:${port}`)
    if (other) throw unusablePort('EINVAL', `port ${port} is needed for both ${other.what} and ${what}: choose another`, flag)
    takers.set(`${host}:${port}`, wanted)
  }
  await Promise.all(
    [...takers.values()].map(async ({ host, port, what, flag }) => {
      let server = await tryListen(host, held.includes(port) ? 0 : port).catch((error: unknown) => {
        if (!isExpected(error, 'EACCES')) throw error
        const denied = `port ${port} on ${host}, needed for ${what}, is denied because ${whyPortIsDenied(port)}`
        throw unusablePort('EACCES', `${denied}: choose another`, flag)
      })
      // Retry, because another process that probes for free ports holds each for a moment.
      for (let tries = 0; !server && tries < 5; tries++) {
        await sleep(100)
        server = await tryListen(host, port)
      }
      if (!server) {
        throw unusablePort('EBUSY', `port ${port} on ${host}, needed for ${what}, is in use by another program: choose another`, flag)
      }
      await close(server)
    }),
  )
}

/** Returns the port for another OSD. On a machine that others can join, it follows the last OSD's, inside the range that a firewall allows. */
export async function nextOsdPort(layout: ClusterLayout, host: string): Promise<number> {
  const last = layout.machine && layout.osds.length > 0 ? Math.max(...layout.osds.map(({ port }) => port)) : 65_535
  return (await portsAfter(host, last, 1, portsOf(layout)))[0] as number
}
