// The parts of the OSD that commands use.
import type { ClientHost } from '../../clients/accept.ts'
import type { OpHistory } from '../../clients/op-history.ts'
import type { Stopwatch } from '../../stats/stopwatch.ts'

export interface CommandHost extends ClientHost {
  readonly history: OpHistory
  readonly stopwatch: Stopwatch
  readonly lostRecords: { takenNoteOf(): void }
  /** Whether a command may have changed the OSD's in-memory state, such as its options. Only a restart undoes that (rewind.ts). */
  isAlteredByCommand: boolean
}
