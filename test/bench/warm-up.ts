// Warm-up loads, which are not measured. Uncompiled code and cold caches affect only a server's first few thousand operations, so they are
// not representative.
import { cephfsWorks } from './cephfs.ts'
import { cleanUp, radosBench } from './rados.ts'
import { s3Works } from './s3.ts'
import type { Server, Side } from './side.ts'
import type { WorkOptions } from './work.ts'

/** Small writes for two thirds of the time, then reads. */
export async function warmOsds(side: Side, { seconds, keepSmall }: WorkOptions): Promise<void> {
  await radosBench(side, Math.ceil((seconds * 2) / 3), 'write', ['-t', '16', '-b', '4096', '--no-cleanup'])
  await radosBench(side, Math.ceil(seconds / 3), 'rand', ['-t', '16'])
  if (!keepSmall) await cleanUp(side)
}

/** Repeats the wanted operations on small files. */
export async function warmMetadataServer(side: Side, options: WorkOptions): Promise<void> {
  const works = cephfsWorks.filter(({ rows, isHeavy }) => !isHeavy && rows.some(options.wanted))
  const endMs = performance.now() + options.seconds * 1000
  while (works.length > 0 && performance.now() < endMs) for (const work of works) await work.run(side, options)
}

/** PUTs and GETs of the sizes that are wanted. Small objects come last and get most of the time, for their cost is code. */
export async function warmGateway(side: Server, options: WorkOptions): Promise<void> {
  const works = s3Works.filter(({ rows }) => rows.some(options.wanted)).toReversed()
  const shares = works.map(({ isHeavy }) => (isHeavy ? 1 : 4))
  const all = shares.reduce((sum, share) => sum + share, 0)
  for (const [i, work] of works.entries()) {
    const loads = work.rows.some((row) => row.includes('-get') && options.wanted(row)) ? 2 : 1
    await work.run(side, { ...options, seconds: (options.seconds * (shares[i] as number)) / all / loads })
  }
}
