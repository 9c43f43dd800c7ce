// Block images as a kind of data in a backup.
import type { DataKind } from '../section.ts'
import { captureImages } from './capture.ts'
import { planImages } from './restore.ts'

export const imagesKind: DataKind = { capture: captureImages, plan: planImages }
