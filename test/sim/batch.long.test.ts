// Batches of seeds: a worker that exits or hangs fails only its own seed, and the batch continues.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runBatch } from './batch.ts'
import type { Job } from './job.ts'

/** Seed 2 exits its process, seed 4 never replies, and seed 5 reports a failure. */
const WORKER = `
process.on('message', ({ seed, workload }) => {
  if (seed === 2) { console.error('boom'); process.exit(3) }
  if (seed === 4) return
  const outcome = { workload, seed, ok: seed !== 5, line: '', report: seed === 5 ? 'lost a write' : '', traceHash: 'x', virtualMs: 1000, wallMs: seed,
    convergedAfterMs: 10 * seed, faults: { crash: 1 }, operations: { read: seed } }
  process.send({ outcome, residentBytes: 0 })
})`

test('a worker that exits or hangs fails its seed and is replaced', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-batch-'))
  try {
    const workerModule = join(folder, 'worker.mjs')
    writeFileSync(workerModule, WORKER)
    const jobs: Job[] = [1, 2, 3, 4, 5, 6].map((seed) => ({ workload: 'objects', seed, ...(seed === 6 ? { twice: true } : {}) }))
    const summary = await runBatch(jobs, { workers: 2, resultMsMax: 5000, workerModule })
    expect(summary.ok).toBe(false)
    expect(summary.green).toEqual({ objects: 3 })
    expect(summary.failures.map(({ job }) => job.seed).sort()).toEqual([2, 4, 5])
    const reports = new Map(summary.failures.map(({ job, report }) => [job.seed, report]))
    expect(reports.get(2)).toMatch(/exited with 3[\s\S]*boom/)
    expect(reports.get(4)).toContain('no result within 5 s')
    expect(reports.get(5)).toBe('lost a write')
    expect(summary.faults).toEqual({ crash: 4 })
    expect(summary.operations).toEqual({ read: 1 + 3 + 5 + 6 })
    expect(summary.runTwice).toBe(1)
    expect(summary.longestConvergence).toEqual({ job: jobs[5], ms: 60 })
    expect(summary.markdown).toContain('FAILED `npm run sim -- --seed 5`: lost a write')
    expect(summary.json).toMatchObject({ seeds: 6, green: 3, slowestSeed: { ms: expect.any(Number) } })
  } finally {
    rmSync(folder, { recursive: true })
  }
})
