// A few power cuts of real daemons on real files, at the moments that programs get wrong; `npm run tool -- powercut` makes hundreds.
import { rmSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openDirect } from '../../src/env/node/disk/direct-file.ts'
import { cutAll } from '../powercut/campaign.ts'
import { type ApiName, largeApis, serverApis, smallApis } from '../powercut/content.ts'
import { NothingToAimAt } from '../powercut/moments.ts'
import { canRecord, directBytesOf, makeWorkFolder, type Recording, record } from '../powercut/recording.ts'
import { atLeast } from '../support/size.ts'

const SECONDS_MAX = 64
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
    const cuts = await cutAll(recording, { aimed, random: 1, seed: 1, names: 'ordered', numbers, keep: false, onCut: () => {} })
    expect(cuts).toHaveLength(numbers?.size ?? aimed + 1)
    const lost = cuts.filter(({ result }) => result.problems.length > 0)
    expect(lost.map(({ seconds, why, result }) => ({ seconds, why, problems: result.problems }))).toEqual([])
    // Every interface must have acknowledged a write before the last cut. On a busy machine, that needs a longer recording.
    const covered = Object.keys(cuts.at(-1)?.result.promised ?? {}).sort()
    if (covered.length < apis.length && seconds < SECONDS_MAX) await expectNoLoss(mons, apis, 4 * seconds, aimed, check)
    else expect(covered).toEqual([...apis].sort())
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
  1_200_000,
)

test.runIf(isRecordable)(
  'a power cut loses no large object, written with direct I/O where the file system has it',
  () =>
    expectNoLoss(1, largeApis, 4, 4, async (recording) => {
      const direct = await openDirect(`${recording.folder}/options.json`)
      await direct?.close()
      if (direct) expect(directBytesOf(recording)).toBeGreaterThan(16 << 20)
    }),
  1_200_000,
)

test.runIf(isRecordable)(
  'a power cut of a server loses nothing that was acknowledged',
  () => expectNoLoss('server', serverApis, 4, 4),
  1_200_000,
)
