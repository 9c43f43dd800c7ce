// Warm-up loads, which are not measured. Uncompiled code and cold caches affect only a server's first few thousand operations, so they are
// not representative.

import { byCephPrograms, type Server, type Side } from '../sides/side.ts'
import { cephfsWorks } from './cephfs.ts'
import { cleanUp, radosBench, radosWorks, stockWorks } from './rados.ts'
import { rbdWork } from './rbd.ts'
import { PAGE_KEYS, s3Works, smallS3Work } from './s3.ts'
import type { Work, WorkOptions } from './work.ts'

/** Small writes for two thirds of the time, then reads. */
async function warmOsds(side: Side, { seconds, keepSmall }: WorkOptions): Promise<void> {
  await radosBench(side, Math.ceil((seconds * 2) / 3), 'write', ['-t', '16', '-b', '4096', '--no-cleanup'])
  await radosBench(side, Math.ceil(seconds / 3), 'rand', ['-t', '16'])
  if (!keepSmall) await cleanUp(side)
}

/** Repeats the wanted operations on small files. */
async function warmMetadataServer(side: Side, options: WorkOptions): Promise<void> {
  if (!side.hasFileSystem) return
  const works = cephfsWorks.filter(({ rows, isHeavy }) => !isHeavy && rows.some(options.wanted))
  const endMs = performance.now() + options.seconds * 1000
  while (works.length > 0 && performance.now() < endMs) for (const work of works) await work.run(side, options)
}

/** One short turn of each large size that is wanted, and then turns of small objects, whose cost is mostly code. No object remains. */
export async function warmGateway(side: Server, options: WorkOptions): Promise<void> {
  if (!side.s3) return
  const works = s3Works.filter(({ rows }) => rows.some(options.wanted))
  const turn = { ...options, seconds: 0.5, keys: PAGE_KEYS + 1, keepSmall: false }
  for (const work of works) if (work !== smallS3Work) await work.run(side, turn)
  if (!works.includes(smallS3Work)) return
  const endMs = performance.now() + options.seconds * 1000
  do await smallS3Work.run(side, turn)
  while (performance.now() < endMs)
}

export async function warmCluster(side: Side, options: WorkOptions): Promise<void> {
  const isWanted = ({ rows }: Work): boolean => rows.some(options.wanted)
  const own = [...radosWorks, rbdWork, ...cephfsWorks].some(isWanted)
  await warmGateway(side, options)
  await warmMetadataServer(side, options)
  if (own) await warmOsds(side, options)
  // Ceph's programs reach Sepiola's OSDs through separate code, which is all that is still cold.
  if (stockWorks.some(isWanted) && !(own && side.name === 'ceph'))
    await warmOsds(byCephPrograms(side), { ...options, seconds: options.seconds / (own ? 2 : 1) })
}
