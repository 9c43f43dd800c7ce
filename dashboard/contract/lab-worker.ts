// Messages between the dashboard and the laboratory's worker. Each request gets one response, in order, possibly after progress messages.
import type { LabFrame, LabProgress, LabRequest, LocalizedText } from '../../src/lab-contract/types.ts'

export const WORKER_FILE = 'lab-worker.js'

export type ToWorker = LabRequest | { readonly kind: 'interrupt' }
export type FromWorker = { readonly progress: LabProgress } | { readonly frame: LabFrame } | { readonly refusal: LocalizedText }
