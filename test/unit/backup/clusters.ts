// Simulated clusters that are backed up to memory and restored, for the tests of the buckets and pools in a backup.
import { S3 } from '@aws-sdk/client-s3'
import { onTestFinished } from 'vitest'
import { Cluster, type SimulationOptions } from '../../../cluster/mod.ts'
import { createBackup, Repository, restoreBackup, type Selection } from '../../../src/backup/mod.ts'
import { poolsKind } from '../../../src/backup/pools/mod.ts'
import { s3Kind } from '../../../src/backup/s3/mod.ts'
import type { DataKind } from '../../../src/backup/section.ts'
import { fromUtf8 } from '../../../src/base/mod.ts'
import { memoryTarget } from '../../support/memory-target.ts'

const PASSPHRASE = 'test'
const KINDS = [poolsKind, s3Kind]
export type Files = Map<string, Uint8Array>

/** Makes the kinds fail once they have read this many chunks. */
const failingAfter = (chunks: number): DataKind[] => {
  let left = chunks
  return KINDS.map((kind) => ({
    ...kind,
    plan: (context) => kind.plan({ ...context, get: (id) => (left-- > 0 ? context.get(id) : Promise.reject(new Error('interrupted'))) }),
  }))
}

/** Starts a cluster without faults, which is stopped at the end of the test. */
export async function simulated(options: SimulationOptions = {}) {
  const sim = await Cluster.simulate({ seed: 1, mons: 1, osds: 1, store: 'memory', faults: 'none', ...options })
  onTestFinished(() => sim.stop())
  const rados = await sim.connect()
  const { signal } = new AbortController()
  const open = (files: Files) =>
    files.size === 0
      ? Repository.create(rados.env, memoryTarget(files), PASSPHRASE, 4)
      : Repository.open(rados.env, memoryTarget(files), PASSPHRASE)
  return {
    sim,
    rados,
    s3: (credentials?: { accessKeyId: string; secretAccessKey: string }) =>
      new S3({ ...sim.s3.client, ...(credentials && { credentials }) }),
    backUp: async (files: Files, kinds = KINDS) => createBackup(await open(files), rados, { kinds, signal }),
    /** @returns the notes. */
    async restore(files: Files, { chunksMax, ...given }: { selection?: Selection; id?: string; chunksMax?: number } = {}) {
      const notes: string[] = []
      const kinds = chunksMax === undefined ? KINDS : failingAfter(chunksMax)
      await restoreBackup(await open(files), rados, { kinds, signal, ...given, onNote: (note) => notes.push(note) })
      return notes
    },
    async command(args: Record<string, unknown>): Promise<string> {
      const { rc, outs, out } = await rados.monCommand(args)
      if (rc < 0) throw new Error(outs)
      await rados.waitForLatestOsdMap()
      return fromUtf8(out)
    },
  }
}
export type Simulated = Awaited<ReturnType<typeof simulated>>
