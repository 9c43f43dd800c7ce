// The process in which targets run. It takes jobs from the supervisor, and checks the properties for each input.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { enableCompileCache, flushCompileCache } from 'node:module'
import { join } from 'node:path'
import { getHeapStatistics } from 'node:v8'
import { loadTarget } from '../targets.ts'
import { watchingLogger } from './defects.ts'
import { Draw } from './draw.ts'
import { formatInput, readInput } from './input-file.ts'
import { isolate } from './isolation.ts'
import type { Subject } from './target.ts'

/** Runs inputs `from` to `to - 1` on one instance of the target, and ends with the first finding. */
export interface Job {
  readonly target: string
  readonly seed: number
  readonly from: number
  readonly to: number
  /** Inputs to run in place of generated ones. */
  readonly files?: readonly string[] | undefined
  /** Where each input is written before it runs, so that it survives the process. */
  readonly currentFile: string
  readonly folder: string
}
export type Report = { readonly accepted: boolean } | { readonly problem: string } | { readonly done: true; readonly rssBytes: number }

const CPU_MS_MAX = 2000
const GROWTH_BYTES_MAX = 256 << 20
const PROBE_EVERY = 10

const report = (message: Report): Promise<unknown> => new Promise((resolve) => process.send?.(message, resolve))
function cpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}
/** A collection only lowers this, so its growth never exceeds what was allocated. */
function heldBytes(): number {
  const { used_heap_size, external_memory } = getHeapStatistics()
  return used_heap_size + external_memory
}

async function sendWithinBounds(subject: Subject<unknown>, input: unknown): Promise<boolean> {
  const [cpuBefore, heldBefore] = [cpuMs(), heldBytes()]
  const accepted = await subject.send(input)
  const [cpu, growth] = [cpuMs() - cpuBefore, heldBytes() - heldBefore]
  if (cpu > CPU_MS_MAX) throw new Error(`one input took ${Math.round(cpu)} ms of CPU time`)
  if (growth > GROWTH_BYTES_MAX) throw new Error(`one input allocated ${growth >> 20} MiB`)
  return accepted
}

/** Ends the current job with a finding. */
let fail: (error: unknown) => void = () => {}

async function run({ target, seed, from, to, files, currentFile, folder: parent }: Job): Promise<void> {
  const folder = mkdtempSync(join(parent, 'target-'))
  let failure: { error: unknown } | undefined
  let interrupt = (): void => {}
  fail = (error) => {
    failure ??= { error }
    interrupt()
  }
  /** An uncaught exception may leave a request without an answer. */
  async function unlessFailed<T>(work: () => T | Promise<T>): Promise<T> {
    const result = await new Promise<T | undefined>((resolve, reject) => {
      interrupt = () => resolve(undefined)
      Promise.resolve().then(work).then(resolve, reject)
    })
    if (failure) throw failure.error
    return result as T
  }
  let subject: Subject<unknown> | undefined
  try {
    const running = await (await loadTarget(target))({ log: watchingLogger(fail), folder })
    subject = running
    // Node saves the cache at a normal exit, but this process is killed.
    flushCompileCache()
    for (let index = from; index < to; index++) {
      const input = files ? readInput(files[index] as string) : running.generate(await Draw.of(seed, index))
      writeFileSync(currentFile, formatInput(input))
      const accepted = await unlessFailed(() => sendWithinBounds(running, input))
      if (files || index === to - 1 || index % PROBE_EVERY === 0) await unlessFailed(() => running.probe())
      if (index === to - 1) await unlessFailed(() => running.audit?.())
      await report({ accepted })
    }
  } catch (error) {
    await report({ problem: (error as Error | undefined)?.stack ?? String(error) })
  }
  fail = () => {}
  await Promise.resolve()
    .then(() => subject?.stop?.())
    .catch(() => {})
  rmSync(folder, { recursive: true, force: true })
  await report({ done: true, rssBytes: process.memoryUsage.rss() })
}

enableCompileCache()
isolate()
Error.stackTraceLimit = 20
process.on('uncaughtException', (error) => fail(new Error(`uncaught: ${error?.stack ?? error}`)))
process.on('disconnect', () => process.exit())
process.on('message', (job: Job) => void run(job))
