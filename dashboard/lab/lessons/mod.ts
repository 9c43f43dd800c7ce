// The lessons, by their IDs in links.
import type { LessonId } from '../../../src/lab-contract/types.ts'
import { backfill } from './backfill.ts'
import { election } from './election.ts'
import { lostOsd } from './lost-osd.ts'
import { quorum } from './quorum.ts'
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
}
