// Interface between commands and the OSD that they are given to.
import type { ClientHost } from '../../clients/accept.ts'
import type { OpHistory } from '../../clients/op-history.ts'
import type { Stopwatch } from '../../stats/stopwatch.ts'
import type { LostRecords } from '../pgs/lost-records.ts'

export interface CommandHost extends ClientHost {
  readonly history: OpHistory
  readonly stopwatch: Stopwatch
  readonly lostRecords: LostRecords
  /** A command may have changed what the OSD keeps in memory, such as its options. Only a restart undoes that (rewind.ts). */
  isAlteredByCommand: boolean
}
