// Runs rounds of inputs in a worker process, and turns the worker's crash or silence into a finding too.
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Job, Report } from './worker.ts'

export interface Finding {
  readonly index: number
  readonly problem: string
  /** The text of an input file. */
  readonly input: string
}
export interface RoundResult {
  accepted: number
  refused: number
  readonly findings: Finding[]
}
export type Round = Pick<Job, 'target' | 'seed' | 'files'> & { readonly inputs: number }

const HEAP_MIB = 1024
/** A worker that has grown beyond this is replaced between rounds. */
const RSS_BYTES_MAX = 768 << 20
const FINDINGS_PER_ROUND_MAX = 10
const STACK_WAIT_MS = 5000

export class Supervisor {
  readonly #folder = mkdtempSync(join(tmpdir(), 'sepiola-fuzz-'))
  readonly #watchdogMs: number
  #worker: ChildProcess | undefined
  #stderr = ''

  /** @param watchdogMs an input that has no outcome after this long is a hang. */
  constructor(watchdogMs = 90_000) {
    this.#watchdogMs = watchdogMs
  }

  /** After a finding, the round continues with the next input on a new instance of the target. */
  async run({ inputs, ...round }: Round): Promise<RoundResult> {
    const result: RoundResult = { accepted: 0, refused: 0, findings: [] }
    const currentFile = join(this.#folder, 'current.json')
    const next = (): number => result.accepted + result.refused + result.findings.length
    while (next() < inputs && result.findings.length < FINDINGS_PER_ROUND_MAX) {
      writeFileSync(currentFile, 'null')
      const problem = await this.#runJob({ ...round, from: next(), to: inputs, currentFile, folder: this.#folder }, result)
      if (problem !== undefined) result.findings.push({ index: next(), problem, input: readFileSync(currentFile, 'utf8') })
      // The target did not start.
      if (result.findings.at(-1)?.input === 'null') break
    }
    return result
  }

  async stop(): Promise<void> {
    await this.#endWorker()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  async #runJob(job: Job, counts: RoundResult): Promise<string | undefined> {
    if (!this.#worker?.connected) this.#worker = this.#startWorker()
    const worker = this.#worker
    let problem: string | undefined
    let isHung = false
    const watchdog = setTimeout(() => {
      // With --trace-sigint, this prints where the worker is.
      worker.kill('SIGINT')
      setTimeout(() => worker.kill('SIGKILL'), STACK_WAIT_MS).unref()
      isHung = true
    }, this.#watchdogMs)
    const isUsable = await new Promise<boolean>((resolve) => {
      worker.on('message', (report: Report) => {
        watchdog.refresh()
        if ('accepted' in report) counts[report.accepted ? 'accepted' : 'refused']++
        else if ('problem' in report) problem = report.problem
        else resolve(report.rssBytes < RSS_BYTES_MAX)
      })
      worker.on('close', (code, signal) => {
        problem ??= `${isHung ? 'no outcome before the watchdog expired' : `the process exited with ${signal ?? code}`}\n${this.#stderr}`
        resolve(false)
      })
      // A worker that cannot take the job has exited, which is reported above.
      worker.send(job, () => {})
    })
    clearTimeout(watchdog)
    worker.removeAllListeners('message').removeAllListeners('close')
    if (!isUsable) await this.#endWorker()
    return problem
  }

  #startWorker(): ChildProcess {
    const execArgv = [`--max-old-space-size=${HEAP_MIB}`, '--trace-sigint', '--no-warnings']
    const worker = fork(join(import.meta.dirname, 'worker.ts'), { execArgv, stdio: ['ignore', 'inherit', 'pipe', 'ipc'] })
    this.#stderr = ''
    worker.stderr?.on('data', (chunk) => (this.#stderr = `${this.#stderr}${chunk}`.slice(-4000)))
    return worker
  }

  async #endWorker(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    if (worker?.kill('SIGKILL')) await once(worker, 'exit')
  }
}
