// The URL of a laboratory run.

import { queryOf } from '../../../src/lab-contract/link.ts'
import type { LabRun } from '../../../src/lab-contract/types.ts'
import { href } from '../kit/mod.ts'

export const runHref = (run: LabRun, trace?: string): string =>
  href('lab', { ...Object.fromEntries(new URLSearchParams(queryOf(run))), trace })
