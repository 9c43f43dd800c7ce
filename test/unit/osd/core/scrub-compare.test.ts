// Scrub's comparison of replicas: every combination of up to three good or bad replicas, against a plain statement of the rules.
import { describe, expect, test } from 'vitest'
import {
  badMembers,
  checkSnapsets,
  compareCopies,
  countErrors,
  type LoggedObject,
  NEVER_SCRUBBED,
  type ObjectKey,
  resolveByCounts,
  type ScrubCopy,
  type ShardError,
  scrubDue,
} from '../../../../src/osd/core/mod.ts'
import type { ObjectInfo } from '../../../../src/osd/core/object-info.ts'

const oid: ObjectKey = { hash: 7, namespace: '', name: 'a', snap: 0 }
const version = (n: number) => ({ epoch: 3, version: n })
const record = (over: Partial<ObjectInfo> = {}): ObjectInfo => ({
  version: version(5),
  priorVersion: version(4),
  userVersion: 5,
  mtimeMs: 1,
  size: 10,
  lastReqid: undefined,
  ...over,
})
const good: ScrubCopy = {
  oid,
  size: 10,
  record: record(),
  recordDigest: 1,
  attrs: new Map([['_x', 1]]),
  dataDigest: 100,
  omapDigest: 200,
  omapBytes: 20,
  omapKeys: 2,
  statError: false,
  readError: false,
}
const kinds: Readonly<Record<string, { copy: ScrubCopy | undefined; errors: readonly ShardError[] }>> = {
  good: { copy: good, errors: [] },
  missing: { copy: undefined, errors: ['missing'] },
  stat: { copy: { ...good, statError: true, record: 'missing', dataDigest: undefined, omapDigest: undefined }, errors: ['stat_error'] },
  read: { copy: { ...good, readError: true, dataDigest: undefined }, errors: ['read_error'] },
  noInfo: { copy: { ...good, record: 'missing', recordDigest: 0 }, errors: ['info_missing'] },
  badInfo: { copy: { ...good, record: 'corrupted', recordDigest: 0 }, errors: ['info_corrupted'] },
  beyond: {
    copy: { ...good, record: record({ version: version(9) }), recordDigest: 9 },
    errors: ['info_corrupted', 'object_info_inconsistency'],
  },
  short: { copy: { ...good, size: 9 }, errors: ['obj_size_info_mismatch', 'size_mismatch'] },
  data: { copy: { ...good, dataDigest: 101 }, errors: ['data_digest_mismatch'] },
  omap: { copy: { ...good, omapDigest: 201 }, errors: ['omap_digest_mismatch'] },
  attr: { copy: { ...good, attrs: new Map([['_x', 2]]) }, errors: ['attr_value_mismatch'] },
  name: { copy: { ...good, attrs: new Map() }, errors: ['attr_name_mismatch'] },
  old: { copy: { ...good, record: record({ version: version(4) }), recordDigest: 4 }, errors: ['object_info_inconsistency'] },
}
/** By itself nothing is wrong with it, and its version is the newest: only others tell. */
const plausible = new Set(['good', 'data', 'omap', 'attr', 'name'])
const there: LoggedObject = { oid, version: version(5), removed: false }
const judgeBy = (logged: LoggedObject | undefined, ...names: string[]) =>
  compareCopies(oid, new Map(names.map((name, osd) => [osd, kinds[name]?.copy])), { upTo: version(8), logged })
const judge = (...names: string[]) => judgeBy(there, ...names)

test('copies that are alike are no news', () => {
  expect(judge('good')).toBeUndefined()
  expect(judge('good', 'good')).toBeUndefined()
  expect(judge('good', 'good', 'good')).toBeUndefined()
})

describe('one bad copy of three', () => {
  for (const [name, { errors }] of Object.entries(kinds)) {
    if (name === 'good') continue
    for (const at of [0, 1, 2]) {
      test(`${name} on osd.${at}`, () => {
        const names = ['good', 'good', 'good']
        names[at] = name
        const verdict = judge(...names)!
        expect(verdict.contested).toBe(false)
        expect(badMembers(verdict)).toEqual([at])
        expect([...verdict.shards[at]!.errors].sort()).toEqual([...errors].sort())
        expect(verdict.shards.filter((_, osd) => osd !== at).every((shard) => shard.errors.length === 0)).toBe(true)
        expect(verdict.authoritative).toBe(at === 0 ? 1 : 0)
        const { shallow, deep } = countErrors(verdict)
        expect([shallow, deep]).toEqual(['read', 'data', 'omap'].includes(name) ? [0, 1] : [1, 0])
      })
    }
  }
})

test('every three kinds: an intact replica is never replaced by a damaged one, and a majority decides', () => {
  const names = Object.keys(kinds)
  let seen = 0
  for (const a of names) {
    for (const b of names) {
      for (const c of names) {
        const trio = [a, b, c]
        const verdict = judge(...trio)
        if (!verdict) {
          expect(new Set(trio).size).toBe(1)
          continue
        }
        seen++
        const whole = trio.filter((name) => plausible.has(name))
        const votes = new Map<string, number>()
        for (const name of whole) votes.set(name, (votes.get(name) ?? 0) + 1)
        const most = Math.max(0, ...votes.values())
        const winners = [...votes].filter(([, count]) => count === most).map(([name]) => name)
        const bad = badMembers(verdict)
        if (whole.length > 0) {
          expect(winners).toContain(trio[verdict.authoritative!])
          expect(verdict.contested).toBe(winners.length > 1)
          // Exactly the replicas that differ from the chosen one are bad.
          expect(bad).toEqual(trio.flatMap((name, osd) => (name === trio[verdict.authoritative!] ? [] : [osd])))
          if (verdict.contested)
            for (const [osd, name] of trio.entries()) if (winners.includes(name)) expect(verdict.shards[osd]!.errors).toEqual([])
        } else {
          // What is only older than the log never replaces a copy that could not be read.
          expect(verdict.authoritative).toBeUndefined()
          expect(bad).toEqual([])
          expect(verdict.lost).toEqual(trio.every((name) => name === 'old' || name === 'missing') ? version(5) : undefined)
        }
        const { shallow, deep } = countErrors(verdict)
        expect(shallow + deep).toBeGreaterThan(0)
      }
    }
  }
  expect(seen).toBe(names.length ** 3 - [...names].filter((name) => judge(name, name, name) === undefined).length)
})

test('where two copies differ, the digest in their record tells which is right', () => {
  const info = record({ dataDigest: 100 })
  const verdict = compareCopies(
    oid,
    new Map([
      [4, { ...good, record: info, dataDigest: 101 }],
      [2, { ...good, record: info }],
    ]),
    { upTo: version(8), logged: undefined },
  )!
  expect(verdict.authoritative).toBe(2)
  expect(verdict.shards[0]!.errors).toEqual(['data_digest_mismatch_info', 'data_digest_mismatch'])
  expect(badMembers(verdict)).toEqual([4])
})

test('without it no replica is blamed, and a requested repair uses the primary', () => {
  const verdict = judge('data', 'good')!
  expect(verdict).toMatchObject({ contested: true, authoritative: 0, errors: ['data_digest_mismatch'] })
  expect(verdict.shards.every(({ errors }) => errors.length === 0)).toBe(true)
  expect(badMembers(verdict)).toEqual([1])
  expect(countErrors(verdict)).toEqual({ shallow: 0, deep: 1 })
})

describe('an object that some members lack', () => {
  const removed = (at: number): LoggedObject => ({ oid, version: version(at), removed: true })
  const pairs = [
    ['good', 'missing'],
    ['missing', 'good'],
    ['missing', 'missing', 'good'],
    ['good', 'good', 'missing'],
    ['good', 'good', 'good'],
    ['stat', 'missing', 'good'],
  ]
  test.each(pairs.map((names) => ({ names })))(
    '$names: is deleted if its removal was logged, and restored if it was re-created since',
    ({ names }) => {
      const verdict = judgeBy(removed(6), ...names)!
      const holders = names.flatMap((name, osd) => (name === 'missing' ? [] : [osd]))
      expect(verdict).toMatchObject({ removed: version(6), authoritative: undefined })
      expect(badMembers(verdict)).toEqual(holders)
      expect(verdict.shards.flatMap(({ member, errors }) => (errors.includes('removed_in_log') ? [member] : []))).toEqual(holders)
      const recreated = judgeBy(removed(4), ...names)
      expect(recreated ? badMembers(recreated) : []).toEqual(names.flatMap((name, osd) => (name === 'good' ? [] : [osd])))
    },
  )
  test('that no log reaches back to is restored where most have it, and else in doubt', () => {
    expect(badMembers(judgeBy(undefined, 'good', 'missing', 'good')!)).toEqual([1])
    for (const names of [
      ['good', 'missing'],
      ['missing', 'good'],
      ['good', 'missing', 'missing'],
      ['good', 'good', 'missing', 'missing'],
    ]) {
      const verdict = judgeBy(undefined, ...names)!
      expect(verdict.doubtful).toBe(true)
      expect(badMembers(verdict)).toEqual([])
      expect(countErrors(verdict).shallow).toBeGreaterThan(0)
    }
  })
  test('doubts are settled by counts that fit one answer alone, and removing needs most members besides', () => {
    const doubt = (bytes: number, mostLackIt = true) => ({ oid, bytes, mostLackIt })
    expect(resolveByCounts([doubt(3), doubt(4)], { objects: 2, bytes: 7 })).toBe('there')
    expect(resolveByCounts([doubt(3), doubt(4)], { objects: 0, bytes: 0 })).toBe('removed')
    expect(resolveByCounts([doubt(3), doubt(4, false)], { objects: 0, bytes: 0 })).toBeUndefined()
    expect(resolveByCounts([doubt(3), doubt(4)], { objects: 1, bytes: 3 })).toBeUndefined()
    expect(resolveByCounts([doubt(3), doubt(4)], { objects: 2, bytes: 8 })).toBeUndefined()
    expect(resolveByCounts([], { objects: 0, bytes: 0 })).toBeUndefined()
  })
})

describe('clones and their head', () => {
  const clone = (id: number, size = 10) => ({ id, snaps: [id], size, overlap: [] })
  const at = (snap: number, size = 10) => ({ oid: { ...oid, snap }, info: record({ snaps: [snap], size }) })
  const head = (...clones: ReturnType<typeof clone>[]) => ({ oid, info: record({ snapshots: { seq: 9, clones } }) })
  test('that belong together are counted', () => {
    expect(checkSnapsets([at(2), at(4), head(clone(2), clone(4))])).toEqual({ verdicts: [], objects: 3, bytes: 30, uncertain: false })
  })
  test('an unreferenced clone, a missing clone, and a clone of the wrong size', () => {
    expect(checkSnapsets([at(2), head()]).verdicts).toEqual([{ oid, errors: ['extra_clones'], missing: [], extra: [2] }])
    expect(checkSnapsets([head(clone(2))]).verdicts).toEqual([{ oid, errors: ['clone_missing'], missing: [2], extra: [] }])
    expect(checkSnapsets([at(2, 11), head(clone(2))]).verdicts).toEqual([{ oid, errors: ['size_mismatch'], missing: [], extra: [] }])
  })
  test('a clone without a head, in the middle and at the end', () => {
    const other = { ...oid, name: 'b' }
    const verdicts = [
      { oid: { ...oid, snap: 2 }, errors: ['headless'], missing: [], extra: [] },
      { oid: { ...other, snap: 3 }, errors: ['headless'], missing: [], extra: [] },
    ]
    expect(checkSnapsets([at(2), { oid: { ...other, snap: 3 }, info: record() }]).verdicts).toEqual(verdicts)
  })
  test('a head of which no copy is whole leaves the counts open, and blames no clone', () => {
    expect(checkSnapsets([at(2), { oid, info: undefined }])).toMatchObject({ verdicts: [], uncertain: true })
  })
})

describe('when', () => {
  const intervals = { minMs: 1000, maxMs: 7000, deepMs: 7000, randomizeRatio: 0.5, deepRandomizeRatio: 0 }
  const calm = { noscrub: false, nodeepScrub: false, loaded: false }
  const last = { ...NEVER_SCRUBBED, lastScrubMs: 100_000, lastDeepScrubMs: 100_000 }
  const due = (afterMs: number, conditions = calm, history = last, over = {}) =>
    scrubDue('1.0', history, { ...intervals, ...over }, conditions, 100_000 + afterMs)
  test('not before the minimal interval, and at the latest after half as much again', () => {
    expect(due(999)).toBeUndefined()
    expect(due(1500)).toBe('scrub')
    const first = Array.from({ length: 50 }, (_, seed) =>
      Array.from({ length: 502 }, (_, ms) => ms + 1000).find(
        (ms) => scrubDue(`1.${seed}`, last, intervals, calm, 100_000 + ms) !== undefined,
      ),
    )
    expect(new Set(first).size).toBeGreaterThan(30)
    expect(first.every((ms) => ms !== undefined && ms <= 1501)).toBe(true)
  })
  test('load puts it off until the maximal interval', () => {
    expect(due(6999, { ...calm, loaded: true })).toBeUndefined()
    expect(due(7000, { ...calm, loaded: true })).toBe('deep')
  })
  test('flags', () => {
    expect(due(2000, { ...calm, noscrub: true })).toBeUndefined()
    expect(due(7000, { ...calm, noscrub: true })).toBe('deep')
    expect(due(7000, { ...calm, nodeepScrub: true })).toBe('scrub')
    expect(due(7000, { ...calm, nodeepScrub: true, noscrub: true })).toBeUndefined()
  })
  test('some are deep before their time', () => {
    expect(due(2000, calm, last, { deepRandomizeRatio: 1 })).toBe('deep')
  })
  test('a clock that was set back', () => {
    expect(due(-50_000)).toBe('deep')
  })
})
