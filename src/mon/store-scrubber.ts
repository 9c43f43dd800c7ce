// A monitor's part in a round of `mon scrub` (core/cluster/store-scrub.ts). It sums its replicated records as they are at the round's
// version, and checks that its disk still holds what it has written. Damage on the disk is repaired from memory.
import { utf8 } from '../base/mod.ts'
import type { StoreEntry } from '../paxos/mod.ts'
import type { Background } from './background.ts'
import type { ScrubReport } from './core/cluster/store-scrub.ts'
import type { MonContext } from './core/common/service.ts'
import { SlicedWork, type Slices } from './core/common/sliced.ts'
import { addToSums, type Sums } from './store/records.ts'
import type { MonStore } from './store/store.ts'

const BYTES_PER_SLICE = 1 << 20
/** The cost of a record besides its value, in bytes. */
const RECORD_COST = 256

/** Must be called in the turn in which the round is applied. */
export async function scrubStore(
  store: MonStore,
  round: string,
  { name: monitor, clog }: MonContext,
  background: Pick<Background, 'add'>,
  toLeader: (report: Uint8Array) => void,
): Promise<void> {
  const [entries, version] = [store.snapshot(), store.paxosState().lastCommitted]
  let readError: string | undefined
  try {
    const [problem] = await store.scrubDisk()
    if (problem !== undefined) clog('warn', `mon scrub: mon.${monitor} has rewritten its store from memory, because ${problem}`)
  } catch (error) {
    readError = (error as Error).message
  }
  const send = (sums: Sums): void => {
    const report: ScrubReport = { round, monitor, version, sums: Object.fromEntries(sums), readError }
    toLeader(utf8(JSON.stringify(report)))
  }
  background.add(`the scrub ${round}`, new SlicedWork(sum(entries, send)))
}

function* sum(entries: readonly StoreEntry[], done: (sums: Sums) => void): Slices {
  const sums: Sums = new Map()
  let bytes = 0
  for (const entry of entries) {
    addToSums(sums, entry)
    bytes += entry.value.length + RECORD_COST
    if (bytes < BYTES_PER_SLICE) continue
    bytes = 0
    yield
  }
  done(sums)
}
