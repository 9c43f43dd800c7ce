// File systems as a kind of data in a backup.
import type { DataKind } from '../section.ts'
import { captureFiles } from './capture.ts'
import { planFiles } from './restore.ts'

export const filesKind: DataKind = { capture: captureFiles, plan: planFiles }
