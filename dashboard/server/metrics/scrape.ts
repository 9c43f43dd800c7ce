// One scrape: asks monitors and daemons, each for a bounded time, and notes who has not answered.
import { clearTimeout, setTimeout } from 'node:timers'
import type { Rados } from '../../../src/librados/mod.ts'
import type { ClusterHost } from '../host.ts'
import { Exposition } from './exposition.ts'

/** No part asks more than three times in a row, so a scrape ends well within Prometheus' 10 s. */
const TIMEOUT_MS = 2000

/** A daemon's own words of itself. */
export interface Metadata {
  readonly hostname?: string
  readonly ceph_version?: string
}
export const metadataLabels = (daemon: string, said: Metadata | undefined) => ({
  ceph_daemon: daemon,
  hostname: said?.hostname,
  ceph_version: said?.ceph_version,
})
/** Of "host:port/nonce". */
export const hostOf = (addr: string): string => addr.replace(/:\d+(\/\d+)?$/, '')

export class Scrape {
  readonly out = new Exposition()
  readonly #host: Pick<ClusterHost, 'rados' | 'ask'>
  readonly #silent = new Set<string>()

  constructor(host: Pick<ClusterHost, 'rados' | 'ask'>) {
    this.#host = host
  }

  /** Undefined: the source has failed, or was too slow. */
  async from<T>(source: string, ask: (rados: Rados, signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(), TIMEOUT_MS).unref()
    const answer = await new Promise<T>((resolve, reject) => {
      late.signal.addEventListener('abort', reject)
      this.#host
        .rados()
        .then((rados) => ask(rados, late.signal))
        .then(resolve, reject)
    }).catch(() => void this.#silent.add(source))
    clearTimeout(timer)
    this.out.gauge(
      'sepiola_scrape_answered',
      'Whether a source has answered this scrape in time',
      { source },
      Number(!this.#silent.has(source)),
    )
    return answer
  }

  monitors<T>(prefix: string, args: object = {}): Promise<T | undefined> {
    return this.from('monitors', () => this.#host.ask<T>({ prefix, ...args }, TIMEOUT_MS))
  }
}
