// The damage sweep: fills a server, and runs trials on copies of its folder.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { fill } from './objects.ts'
import { planTrials, type Trial } from './plan.ts'
import { Server } from './server.ts'
import { type Outcome, runTrial } from './trial.ts'

export interface SweepOptions {
  readonly program: string
  /** How the filled server ends. */
  readonly ending: 'stopped' | 'killed'
  readonly seed: number
  readonly sectors: number
  /** Selects from the planned trials. */
  readonly select: (trials: Trial[], random: SimRandom) => Trial[]
  readonly onResult?: (result: Trial & Outcome) => void
  readonly signal?: AbortSignal
}

export const describeTrial = ({ file, how, offset }: Trial): string => `${file} ${how}${how === 'deleted' ? '' : ` at ${offset}`}`

export async function sweep({ program, ending, seed, sectors, select, onResult, signal }: SweepOptions): Promise<(Trial & Outcome)[]> {
  const work = mkdtempSync(join(tmpdir(), 'sepiola-damage-'))
  const [dir, original, library] = ['data', 'original', 'unreadable.so'].map((name) => join(work, name)) as [string, string, string]
  const server = new Server(program, dir, signal)
  const random = new SimRandom(seed, ending)
  try {
    execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'unreadable.c'), '-ldl'])
    const objects = await fill(server, random)
    await server.stop(ending === 'killed' ? 'SIGKILL' : 'SIGTERM')
    // Unlike Node's copy, this keeps hard links.
    execFileSync('cp', ['-a', dir, original])
    const results: (Trial & Outcome)[] = []
    for (const trial of select(planTrials(original, sectors, random), random)) {
      rmSync(dir, { recursive: true })
      execFileSync('cp', ['-a', original, dir])
      const result = { ...trial, ...(await runTrial({ server, objects, library, random }, trial)) }
      results.push(result)
      onResult?.(result)
    }
    return results
  } finally {
    await server.stop('SIGKILL')
    rmSync(work, { recursive: true, force: true })
  }
}
