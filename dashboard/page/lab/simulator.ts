// Simulator: the main thread's handle on the worker that hosts one run.
import { signal } from '@preact/signals'
import type { LabFrame, LabProgress, LabRequest, LocalizedText } from '../../../src/lab-contract/types.ts'
import { type FromWorker, type ToWorker, WORKER_FILE } from '../../contract/lab-worker.ts'

export class Simulator {
  readonly frame = signal<LabFrame | undefined>(undefined)
  /** The progress of a slow request. */
  readonly progress = signal<LabProgress | undefined>(undefined)
  /** The error of the last request. */
  readonly refusal = signal<LocalizedText | undefined>(undefined)
  /** The step of the frame before this one. */
  stepBefore = 0
  readonly #worker = new Worker(WORKER_FILE, { type: 'module' })
  readonly #waiting: ((frame?: LabFrame) => void)[] = []
  #isClosed = false

  constructor() {
    this.#worker.onmessage = ({ data }: MessageEvent<FromWorker>) => this.#hear(data)
    this.#worker.onerror = ({ message }) => {
      this.refusal.value = message
        ? { en: `The simulator has stopped: ${message}`, zh: `模拟器已停止：${message}` }
        : {
            en: 'The simulator could not be loaded. Check that the server is still running.',
            zh: '无法加载模拟器。请检查服务器是否仍在运行。',
          }
      this.close()
    }
  }

  /** Sends a request. Resolves to undefined if it is rejected or the simulator is closed. */
  ask(request: LabRequest): Promise<LabFrame | undefined> {
    if (this.#isClosed) return Promise.resolve(undefined)
    this.#worker.postMessage(request)
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  interrupt(): void {
    this.#worker.postMessage({ kind: 'interrupt' } satisfies ToWorker)
  }

  close(): void {
    this.#isClosed = true
    this.#worker.terminate()
    this.progress.value = undefined
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  #hear(message: FromWorker): void {
    this.progress.value = 'progress' in message ? message.progress : undefined
    if ('progress' in message) return
    this.refusal.value = 'refusal' in message ? message.refusal : undefined
    const frame = 'frame' in message ? message.frame : undefined
    if (frame) {
      this.stepBefore = this.frame.peek()?.step ?? frame.step
      this.frame.value = frame
    }
    this.#waiting.shift()?.(frame)
  }
}
