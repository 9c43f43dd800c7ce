// A few power cuts of real daemons on real files, at the moments that programs get wrong; `npm run tool -- powercut` makes hundreds.
import { rmSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openDirect } from '../../src/env/node/disk/direct-file.ts'
import { type ApiName, largeApis, serverApis, smallApis } from '../powercut/content.ts'
import { NothingToAimAt } from '../powercut/moments.ts'
import { canRecord, directBytesOf, makeWorkFolder, type Recording, record } from '../powercut/recording.ts'
import { cutAll } from '../powercut/series.ts'
import { seedsFor } from '../support/seeds.ts'
import { atLeast } from '../support/size.ts'

const SECONDS_MAX = 64
const SEED = seedsFor({ long: 1 })[0] as number
const TIMEOUT_MS = 1_800_000
const isRecordable = await canRecord()

async function expectNoLoss(
  mons: Recording['mons'],
  apis: readonly ApiName[],
  seconds: number,
  aimed: number,
  check?: (recording: Recording) => Promise<void>,
): Promise<void> {
  const folder = makeWorkFolder(apis)
  try {
    const recording = await record(folder, { mons, apis, seconds, syncMs: 0.5 })
    await check?.(recording)
    // Each cut starts and verifies a whole cluster. Two cuts include at least one that is aimed.
    const numbers = atLeast('release') ? undefined : new Set([2, aimed + 1])
    const cuts = await cutAll(recording, { aimed, random: 1, seed: SEED, names: 'ordered', numbers, keep: false, onCut: () => {} })
    expect(cuts).toHaveLength(numbers?.size ?? aimed + 1)
    const lost = cuts.filter(({ result }) => result.problems.length > 0)
    expect(lost.map(({ seconds, why, result }) => ({ seconds, why, problems: result.problems }))).toEqual([])
    expect(Object.keys(cuts.at(-1)?.result.promised ?? {}).sort()).toEqual([...apis].sort())
    if (mons === 'server') {
      expect(recording.stagedBytes).toBeGreaterThan(0)
      expect(cuts.some(({ result }) => result.leasedBytes)).toBe(true)
    }
  } catch (error) {
    // A store begins a new file after a fixed amount of writes, which takes longer on a busy machine.
    if (!(error instanceof NothingToAimAt) || seconds >= SECONDS_MAX) throw error
    await expectNoLoss(mons, apis, 4 * seconds, aimed, check)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

test.runIf(isRecordable)(
  'a power cut loses nothing that was acknowledged (needs Linux and a C compiler)',
  () => expectNoLoss(1, smallApis, 4, 3),
  TIMEOUT_MS,
)

if (atLeast('release'))
  test.runIf(isRecordable)(
    'a power cut loses no large object, written with direct I/O where the file system has it',
    () =>
      expectNoLoss(1, largeApis, 4, 4, async (recording) => {
        const direct = await openDirect(`${recording.folder}/options.json`)
        await direct?.close()
        if (direct) expect(directBytesOf(recording)).toBeGreaterThan(16 << 20)
      }),
    TIMEOUT_MS,
  )

test.runIf(isRecordable)(
  'a power cut of a server loses nothing that was acknowledged',
  () => expectNoLoss('server', serverApis, 4, 4),
  TIMEOUT_MS,
)
