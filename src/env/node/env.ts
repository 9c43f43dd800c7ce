// The Env of a real process. Its timers do not keep the program alive; only sockets and `anchor` do. It uses node:timers rather than the
// globals, which a test may have replaced with fakes.

import { randomBytes, randomFillSync, randomInt } from 'node:crypto'
import {
  arch,
  cpus,
  machine as hardware,
  hostname,
  version as kernelDescription,
  loadavg,
  type as osType,
  release,
  totalmem,
} from 'node:os'
import { performance } from 'node:perf_hooks'
import { setInterval } from 'node:timers'
import type { Logger } from '../../base/mod.ts'
import { checkOptions, silentLogger } from '../../base/mod.ts'
import type { Clock, Env, LoadPerCpu, Random } from '../types.ts'
import { nodeDisk } from './disk/disk.ts'
import { nodeKv } from './kv.ts'
import { inBackground, nodeNetwork } from './network.ts'
import { nodeProcesses } from './processes.ts'
import { DELAY_MS_MAX, timers } from './timers.ts'
import { type TlsSettings, tlsNetwork } from './tls.ts'
import { nodeTracing } from './tracing.ts'

let alive: NodeJS.Timeout | undefined
let holders = 0
/** Keeps the program alive while it waits only on timers, for example for a cluster to start. Each `hold` needs one `release`. */
export const anchor = {
  hold(): void {
    alive ??= setInterval(() => {}, DELAY_MS_MAX)
    if (holders++ === 0) alive.ref()
  },
  release(): void {
    if (--holders === 0) alive?.unref()
  },
}

const clock: Clock = { now: () => Date.now(), monotonic: () => performance.now() }

/** Small requests are served from a pool, because each call to the system's generator costs several microseconds regardless of length. */
const drawn = new Uint8Array(4096)
let drawnAt = drawn.length

const random: Random = {
  bytes(length) {
    if (length > 64) return new Uint8Array(randomBytes(length))
    if (drawnAt + length > drawn.length) {
      randomFillSync(drawn)
      drawnAt = 0
    }
    const bytes = drawn.slice(drawnAt, drawnAt + length)
    drawn.fill(0, drawnAt, drawnAt + length)
    drawnAt += length
    return bytes
  },
  float: () => Math.random(),
  below: (boundExclusive) => (boundExclusive < 2 ? 0 : randomInt(boundExclusive)),
}

/** The part of the real Env that a client with connections of its own needs. */
export const timeAndRandom: Pick<Env, 'clock' | 'timers' | 'random'> = { clock, timers, random }

const machine = (): Record<string, string> => ({
  hostname: hostname(),
  arch: hardware() || arch(),
  cpu: cpus()[0]?.model ?? '',
  os: osType(),
  kernel_version: release(),
  kernel_description: kernelDescription(),
  mem_total_kb: String(Math.floor(totalmem() / 1024)),
})

let cpuCount = 0
function loadPerCpu(): LoadPerCpu {
  const [one = 0, five = 0, fifteen = 0] = loadavg()
  cpuCount ||= Math.max(1, cpus().length)
  return [one / cpuCount, five / cpuCount, fifteen / cpuCount]
}

interface NodeEnvOptions {
  logger?: Logger
  /** Enables TLS for every connection. */
  tls?: TlsSettings
  /** If true, its sockets do not keep the program alive. */
  isBackground?: boolean
}

/** Creates an Env on this machine's clock, network and disk. @throws SepiolaError EINVAL for invalid options or TLS files. */
export function createNodeEnv(options: NodeEnvOptions = {}): Env {
  checkOptions(options, { logger: 'object', tls: 'object', isBackground: 'boolean' })
  checkOptions(options.tls, { ca: 'string|object', cert: 'string|object', key: 'string|object' }, 'tls option')
  const { logger = silentLogger, tls, isBackground = false } = options
  const network = tls ? tlsNetwork(tls) : nodeNetwork
  return {
    clock,
    timers,
    random,
    network: isBackground ? inBackground(network) : network,
    isBackground,
    disk: nodeDisk,
    kv: nodeKv,
    log: logger,
    rare: () => false,
    machine: machine(),
    loadPerCpu,
    processes: nodeProcesses,
    tracing: nodeTracing(process.env),
  }
}
