// The damage sweep: fills a server, and runs trials on copies of its folder.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { copyFolder, Folders } from './folders.ts'
import { RUN_BYTES_MAX } from './kinds.ts'
import { fill } from './objects.ts'
import { planTrials, type Trial } from './plan.ts'
import { listStore } from './repair.ts'
import { Server } from './server.ts'
import type { Subject } from './subject.ts'
import { type Outcome, runTrial } from './trial.ts'

export interface SweepOptions {
  readonly program: string
  readonly ending: Subject['ending']
  readonly seed: number
  readonly sectors: number
  /** Selects from the planned trials. */
  readonly select: (trials: Trial[], random: SimRandom) => Trial[]
  readonly onResult?: (result: Trial & Outcome) => void
  readonly signal?: AbortSignal
}

async function makeForeignServer(server: Server): Promise<void> {
  try {
    // The second start turns the first start's logs into tables.
    for (let starts = 0; starts < 2; starts++) {
      if (!(await server.start())) throw new Error(`the server does not start: ${server.errors}`)
      await server.s3('PUT', '/foreign')
      await server.s3('PUT', `/foreign/object-${starts}`, Buffer.alloc(RUN_BYTES_MAX, 'foreign '))
      await server.stop('SIGTERM')
    }
  } finally {
    await server.stop('SIGKILL')
  }
}

export async function sweep({ program, ending, seed, sectors, select, onResult, signal }: SweepOptions): Promise<(Trial & Outcome)[]> {
  const work = mkdtempSync(join(tmpdir(), 'sepiola-damage-'))
  const folders = new Folders(work)
  const original = folders.pathOf('original')
  const library = join(work, 'unreadable.so')
  const server = new Server(program, join(work, 'data'), signal)
  const random = new SimRandom(seed, ending)
  let listing: Promise<string[]> | undefined
  async function listOriginal(): Promise<string[]> {
    const copy = join(work, 'listed')
    copyFolder(original, copy)
    const names = await listStore(server, copy)
    if (!names) throw new Error('the intact OSD cannot be listed')
    return names
  }
  try {
    execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'unreadable.c'), '-ldl'])
    await makeForeignServer(new Server(program, folders.pathOf('foreign'), signal))
    const objects = await fill(server, random, () => folders.keepEarlier(server.dir))
    await server.stop(ending === 'killed' ? 'SIGKILL' : 'SIGTERM')
    copyFolder(server.dir, original)
    const subject = { server, objects, folders, ending, library, random, storeObjects: () => (listing ??= listOriginal()) }
    const results: (Trial & Outcome)[] = []
    for (const trial of select(planTrials(folders, sectors, random), random)) {
      rmSync(server.dir, { recursive: true })
      copyFolder(original, server.dir)
      const result = { ...trial, ...(await runTrial(subject, trial)) }
      results.push(result)
      onResult?.(result)
    }
    return results
  } finally {
    await server.stop('SIGKILL')
    rmSync(work, { recursive: true, force: true })
  }
}
