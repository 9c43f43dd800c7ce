// The server of a capacity run: requests that must succeed, and what a step costs.
import { cpuOf } from '../../bench/cpu.ts'
import { sumMiB } from '../../bench/memory.ts'
import { type Reply, sendS3 } from '../../support/plain-s3.ts'
import { sepiolaOk } from '../../support/program.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../../support/server.ts'
import { diskBytesOf } from '../usage.ts'

export const LIMIT_MIB = 300
const SAMPLE_MS = 500

export interface Cost {
  readonly step: string
  /** What one item is, such as 'object' or 'MiB'. */
  readonly item: string
  readonly items: number
  readonly seconds: number
  /** The server's CPU time. */
  readonly cpuSeconds: number
  /** The size of the data directory after the step. */
  readonly diskBytes: number
  /** The highest proportional set size, and the highest part of it that is not mapped from files. */
  readonly peakMiB: number
  readonly peakAnonymousMiB: number
}

export class MeasuredServer implements AsyncDisposable {
  readonly #dir: string
  readonly #onCost: (cost: Cost) => void
  #running: RunningServer | undefined

  constructor(dir: string, onCost: (cost: Cost) => void) {
    this.#dir = dir
    this.#onCost = onCost
  }

  async start(): Promise<void> {
    this.#running = await runServer(this.#dir, {}, '--memory', `${LIMIT_MIB}M`, '--console-address', '127.0.0.1:0')
  }
  async kill(): Promise<void> {
    await this.#running?.stop('SIGKILL')
    this.#running = undefined
  }
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running?.stop()
  }

  command(...words: string[]): Promise<string> {
    return sepiolaOk([...words, '--dir', this.#dir], { timeoutMs: 3_600_000 })
  }

  /** @throws Error unless the request succeeds at its first attempt. */
  async s3(...request: Parameters<typeof sendS3> extends [unknown, ...infer Rest] ? Rest : never): Promise<Reply> {
    const reply = await sendS3({ ...ROOT_KEY, endpoint: this.#running?.API ?? '', region: 'us-east-1' }, ...request)
    if (reply.status >= 200 && reply.status < 300) return reply
    throw new Error(`${request[0]} ${request[1]} returned ${reply.status}: ${reply.body.subarray(0, 500)}\n${this.#running?.errors()}`)
  }

  async measure(step: string, item: string, items: number, work: () => Promise<unknown>): Promise<void> {
    const read = () => ({ at: performance.now(), cpu: this.#running ? cpuOf(this.#running.pid).self : 0 })
    let [peakMiB, peakAnonymousMiB] = [0, 0]
    const sample = (): void => {
      if (!this.#running) return
      peakMiB = Math.max(peakMiB, sumMiB([this.#running.pid]))
      peakAnonymousMiB = Math.max(peakAnonymousMiB, sumMiB([this.#running.pid], 'Pss_Anon'))
    }
    const before = read()
    const timer = setInterval(sample, SAMPLE_MS)
    await work().finally(() => clearInterval(timer))
    sample()
    const after = read()
    const [seconds, cpuSeconds, diskBytes] = [(after.at - before.at) / 1000, after.cpu - before.cpu, diskBytesOf(this.#dir)]
    this.#onCost({ step, item, items, seconds, cpuSeconds, diskBytes, peakMiB, peakAnonymousMiB })
  }
}

/** Calls `work` for the numbers from `first` up to `end`, which is excluded, with `width` calls in progress. */
export async function forRange(first: number, end: number, width: number, work: (n: number) => Promise<unknown>): Promise<void> {
  let next = first
  const lane = async (): Promise<void> => {
    while (next < end) await work(next++)
  }
  await Promise.all(Array.from({ length: width }, lane)).finally(() => (next = end))
}
