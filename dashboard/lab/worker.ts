// The laboratory's Web Worker, which serves requests with one LabMachine. It is bundled with the program and loaded after
// runtime/globals.ts.
import { LabRefusal, type LocalizedText } from '../../src/lab-contract/types.ts'
import type { FromWorker, ToWorker } from '../contract/lab-worker.ts'
import { LabMachine } from './lab-machine.ts'

const page = globalThis as unknown as { postMessage(message: FromWorker): void; onmessage(event: { data: ToWorker }): void }
const machine = new LabMachine((progress) => page.postMessage({ progress }))

const wordsOf = (error: unknown): LocalizedText =>
  error instanceof LabRefusal ? error.words : { en: `The simulator failed: ${error}`, zh: `模拟器出错：${error}` }

page.onmessage = async ({ data }) => {
  if (data.kind === 'interrupt') return machine.interrupt()
  try {
    page.postMessage({ frame: await machine.handle(data) })
  } catch (error) {
    page.postMessage({ refusal: wordsOf(error) })
  }
}
