// A sync of a real server fails, the server takes more writes, and then the power is cut. The release run tries every file with each error.
import { rmSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { allFailedSyncs, FAILED_SYNC_APIS, type FailedSync } from '../powercut/failed-syncs.ts'
import { Kind } from '../powercut/journal.ts'
import { canRecord, makeWorkFolder, record } from '../powercut/recording.ts'
import { cutAll } from '../powercut/series.ts'
import { atLeast } from '../support/size.ts'

const isRecordable = await canRecord()
const FAILURES: FailedSync[] = atLeast('release') ? allFailedSyncs() : [{ target: 'block-data', error: 'EIO' }]

test.runIf(isRecordable).for(FAILURES)(
  'a sync of $target that fails with $error loses nothing that was acknowledged (needs Linux and a C compiler)',
  async (failure) => {
    const folder = makeWorkFolder(FAILED_SYNC_APIS)
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const recording = await record(folder, { mons: 'server', apis: FAILED_SYNC_APIS, seconds: 0, syncMs: 0.5, failure })
    expect(recording.notes.filter(({ kind }) => kind === Kind.failedSync)).toHaveLength(1)
    const cuts = await cutAll(recording, { aimed: 0, random: 0, seed: 1, names: 'ordered', numbers: undefined, keep: false, onCut() {} })
    expect(cuts.map(({ result }) => result.problems)).toEqual([[], []])
  },
)
