// The lessons, by their IDs in links.
import type { LessonId } from '../../../src/lab-contract/types.ts'
import { backfill } from './backfill.ts'
import { election } from './election.ts'
import { file } from './file.ts'
import { imageBlock } from './image-block.ts'
import { lostOsd } from './lost-osd.ts'
import { quorum } from './quorum.ts'
import { s3Key } from './s3-key.ts'
import { split } from './split.ts'
import { stalePrimary } from './stale-primary.ts'
import type { Lesson } from './tutor.ts'
import { write } from './write.ts'

export const lessons: Readonly<Record<LessonId, Lesson>> = {
  write,
  'lost-osd': lostOsd,
  'stale-primary': stalePrimary,
  election,
  backfill,
  split,
  quorum,
  's3-key': s3Key,
  file,
  'image-block': imageBlock,
}
