// The messages between the page and the laboratory's worker. Each request gets one answer, in order, and may get progress before it.
import type { LabFrame, LabProgress, LabRequest, LocalizedText } from '../../src/lab-contract/types.ts'

export const WORKER_FILE = 'lab-worker.js'
/** The worker finds the program's own bundles here: it runs the files that Node runs. */
export const PROGRAM_FOLDER = 'program/'

export type ToWorker = LabRequest | { readonly kind: 'interrupt' }
export type FromWorker = { readonly progress: LabProgress } | { readonly frame: LabFrame } | { readonly refusal: LocalizedText }
