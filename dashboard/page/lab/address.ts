// The address of a run in the page.
import type { LabRun } from '../../contract/lab.ts'
import { queryOf } from '../../contract/lab-link.ts'
import { href } from '../kit/mod.ts'

export const runHref = (run: LabRun, trace?: string): string =>
  href('lab', { ...Object.fromEntries(new URLSearchParams(queryOf(run))), trace })
