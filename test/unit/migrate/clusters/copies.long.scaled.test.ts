// A migration between two clusters: each kind of data arrives, catches up, and survives a kill after any write.
import { describe, expect, test } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { atLeast } from '../../../support/size.ts'
import { CLEAN, type DataKind, kinds, migrate, startSite, versionsIn } from './harness.ts'

const SLOW = { timeout: 3_600_000 }
const TARGETS_PER_SOURCE = 12

describe.each(Object.entries<DataKind>(kinds))('%s', (_name, kind) => {
  test('a run copies everything without changing the source, a later run only the changes, and a dry run nothing', SLOW, async () => {
    const [source, target] = [await startSite(kind.options), await startSite(kind.options)]
    for (const step of [kind.fill, kind.change]) {
      await step(source)
      const expected = await kind.describe(source)
      const before = await versionsIn(source)
      const planned = await migrate(source, target, { mode: 'plan' })
      expect(planned).toMatchObject({ ...CLEAN, writes: 0 })
      expect(Object.values(planned.totals.copied).some(Boolean)).toBe(true)
      expect((await migrate(source, target, { mode: 'compare' })).differences).not.toEqual([])
      expect(await migrate(source, target)).toMatchObject(CLEAN)
      expect(await versionsIn(source)).toEqual(before)
      expect(await kind.describe(target)).toEqual(expected)
      const again = await migrate(source, target, { mode: 'copy-only' })
      expect(again).toMatchObject({ ...CLEAN, totals: { bytes: 0, deleted: 0 } })
      expect(Object.values(again.totals.copied).some(Boolean)).toBe(false)
    }
  })

  test('a killed run resumes, and copies little twice', SLOW, async () => {
    const [model, reference] = [await startSite(kind.options), await startSite(kind.options)]
    const runs = []
    for (const step of [kind.fill, kind.change]) {
      await step(model)
      runs.push(await migrate(model, reference, { mode: 'copy-only' }))
    }
    const most = Math.max(...runs.map(({ writes }) => writes))
    const count = Math.min(most, Number(process.env['SEPIOLA_KILLS'] ?? (atLeast('release') ? most : 3)))
    for (let first = 0; first < count; first += TARGETS_PER_SOURCE) {
      const source = await startSite(kind.options)
      const targets = []
      for (const n of range(first, Math.min(count, first + TARGETS_PER_SOURCE))) targets.push({ n, target: await startSite(kind.options) })
      for (const [round, step] of [kind.fill, kind.change].entries()) {
        await step(source)
        const expected = await kind.describe(source)
        const { writes, totals } = runs[round] as (typeof runs)[number]
        for (const { n, target } of targets) {
          const killAt = Math.ceil(((n + 0.5) * writes) / count)
          const killed = await migrate(source, target, { killAt, mode: 'copy-only' })
          const resumed = await migrate(source, target)
          expect(resumed, `round ${round}, write ${killAt}`).toMatchObject(CLEAN)
          expect(await kind.describe(target), `round ${round}, write ${killAt}`).toEqual(expected)
          // The S3 object of 1.1 MiB may be in flight.
          expect(killed.totals.bytes + resumed.totals.bytes).toBeLessThanOrEqual(
            Math.min(2 * totals.bytes + 4096, totals.bytes + (1200 << 10)),
          )
        }
      }
      await Promise.all([source, ...targets.map(({ target }) => target)].map((site) => site.stop()))
    }
  })
})
