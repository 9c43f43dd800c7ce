// The wait at boot for what a machine's daemons need: their addresses, and their disks.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { whyDiskMissing } from '../../src/datadir/disks.ts'
import { type ClusterLayout, hostOf } from '../../src/datadir/layout.ts'
import { isFree } from '../config/ports.ts'

const POLL_MS = 250

export interface BootWait {
  readonly waitMs: number
  readonly signal: AbortSignal
  /** Called once for each address or disk that is not ready. */
  onWaiting(why: string): void
}

async function missingAddresses(layout: ClusterLayout): Promise<string[]> {
  const hosts = new Set([hostOf(layout), ...[layout.mons, layout.osds, layout.mdss, layout.rgws].flat().map(({ host }) => host)])
  const problemOf = (host: string): Promise<string[]> =>
    isFree(host, 0).then(
      () => [],
      (error: Error) => [error.message],
    )
  return (await Promise.all([...hosts].map(problemOf))).flat()
}

/**
 * Resolves when everything is ready, or after `waitMs` if only disks are missing: the other OSDs must not wait for a dead disk.
 * @throws SepiolaError ETIMEDOUT if an address is still missing.
 */
export async function awaitAddressesAndDisks(dir: string, layout: ClusterLayout, { waitMs, signal, onWaiting }: BootWait): Promise<void> {
  const reported = new Set<string>()
  for (const until = performance.now() + waitMs; ; await sleep(POLL_MS, undefined, { signal })) {
    const addresses = await missingAddresses(layout)
    const missing = [...addresses, ...layout.osds.flatMap(({ id }) => whyDiskMissing(dir, `osd.${id}`) ?? [])]
    if (missing.length === 0) return
    if (performance.now() >= until) {
      if (addresses.length === 0) return
      throw new SepiolaError('ETIMEDOUT', `${addresses.join('; ')}; waited ${waitMs / 1000} s. Check the machine's network configuration`)
    }
    for (const why of missing) if (!reported.has(why)) onWaiting(why)
    for (const why of missing) reported.add(why)
  }
}
