// Block images as a kind of data in a backup.
import type { DataKind } from '../section.ts'
import { imageContents, imageSections, selectsImage } from './contents.ts'
import { ImageList } from './list.ts'
import { findImageRepair } from './repair.ts'
import { planImages } from './restore.ts'

export const imagesKind: DataKind = {
  capture: (context) => new ImageList(context).capture(),
  plan: planImages,
  selects: selectsImage,
  sectionsOf: imageSections,
  contents: imageContents,
  findRepair: findImageRepair,
}
