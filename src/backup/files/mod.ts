// File systems as a kind of data in a backup.
import type { DataKind } from '../section.ts'
import { captureFiles } from './capture.ts'
import { fileContents, selectsFile } from './contents.ts'
import { findFileRepair } from './repair.ts'
import { planFiles } from './restore.ts'
import { fileSections } from './states.ts'

export const filesKind: DataKind = {
  capture: captureFiles,
  plan: planFiles,
  selects: selectsFile,
  sectionsOf: fileSections,
  contents: fileContents,
  findRepair: findFileRepair,
}
