// Damages stored data in the block file of a cluster's only OSD, as a bad sector would.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cluster } from '../../cluster/mod.ts'

/** Returns data that contains the mark at the given offset. */
export function marked(mark: string, size: number, offset = 0): Buffer {
  const data = Buffer.alloc(size, '.')
  data.write(mark, offset)
  return data
}

/** Stops osd.0, flips a bit wherever its block file contains one of the marks, and starts it again. */
export async function damageMarked(cluster: Cluster, marks: readonly string[]): Promise<void> {
  await cluster.stopDaemon('osd.0')
  const path = join(cluster.dir, 'osd.0/block')
  const bytes = readFileSync(path)
  for (const mark of marks) {
    if (!bytes.includes(mark)) throw new Error(`the block file does not contain '${mark}'`)
    for (let at = bytes.indexOf(mark); at >= 0; at = bytes.indexOf(mark, at)) bytes[at] = (bytes[at] as number) ^ 1
  }
  writeFileSync(path, bytes)
  await cluster.start('osd.0')
  await cluster.waitForClean()
}
