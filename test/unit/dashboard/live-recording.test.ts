// The parts of the recording that need no cluster: patches, history, updates, rates and events.
import { describe, expect, test } from 'vitest'
import type { Daemon, Picture } from '../../../dashboard/contract/live.ts'
import { diff, patched } from '../../../dashboard/contract/patch.ts'
import { type ClusterEvent, type Line, type Point, SAMPLES_KEPT_MS } from '../../../dashboard/contract/recording.ts'
import { columnsOf } from '../../../dashboard/page/charts/points.ts'
import { eventsBetween, eventsInLine } from '../../../dashboard/server/live/events.ts'
import { History } from '../../../dashboard/server/live/history.ts'
import { Journal } from '../../../dashboard/server/live/journal.ts'
import { BLANK } from '../../../dashboard/server/live/map-picture.ts'
import { flowsOf, type Reading, sampleOf } from '../../../dashboard/server/live/rates.ts'
import { Series } from '../../../dashboard/server/live/series.ts'
import { updatesOf } from '../../../dashboard/server/live/updates.ts'
import { perfLatency } from '../../../src/base/mod.ts'

const line = (text: string, who = 'mon.a'): Line => ({ atMs: 1, who, level: 'info', channel: 'cluster', text })

describe('a patch', () => {
  test('leads from any value to any other, also as JSON', () => {
    const values = [null, 0, '', [], {}, [1, 2, 3], [1], [[], [0]], { a: [1], length: 2 }, { a: { b: null } }, { c: false }]
    for (const before of values) {
      for (const after of values) {
        const { patch } = JSON.parse(JSON.stringify({ patch: diff(before, after) }))
        expect(patched(before, patch)).toStrictEqual(after)
      }
    }
  })
  test('of one PG among 32,768 names that one, and leaves the others the same objects', () => {
    const pgs = (odd: number) => Array.from({ length: 32_768 }, (_, i) => ({ state: i === odd ? 'peering' : 'active', up: [i, 1, 2] }))
    const before = pgs(-1)
    const patch = diff(before, pgs(7))
    expect(patch).toEqual({ 7: { state: ['peering'] } })
    expect(patched(before, patch).filter((pg, i) => pg !== before[i])).toHaveLength(1)
  })
})

describe('the history', () => {
  function filled(history: History): History {
    for (let epoch = 1; epoch <= 1000; epoch++) history.add({ ...BLANK, atMs: epoch * 10, epoch, flags: ['two\nlines'] })
    return history
  }
  test('gives the picture that held at a moment', () => {
    const history = filled(new History())
    expect([9, 10, 2409, 2410, 9999, 1e9].map((ms) => history.at(ms)?.epoch)).toEqual([undefined, 1, 240, 241, 999, 1000])
  })
  test.each([
    { keptMs: 1000, bytesMax: 1e9 },
    { keptMs: 1e9, bytesMax: 3000 },
  ])('forgets the oldest beyond %o', (bounds) => {
    const history = filled(new History(bounds))
    expect([10, 9000].map((ms) => history.at(ms)?.epoch)).toEqual([undefined, 900])
  })
})

test('a viewer that has fallen behind gets one update of bounded size', () => {
  const recorder = { picture: BLANK, lines: new Journal<Line>(2), events: new Journal<ClusterEvent>(2), series: new Series() }
  const next = updatesOf(recorder)
  expect(next()?.picture).toEqual([BLANK])
  for (let epoch = 1; epoch <= 50; epoch++) {
    recorder.picture = { ...BLANK, epoch }
    recorder.lines.add([line(String(epoch))])
  }
  expect(next()).toMatchObject({ picture: { epoch: [50] }, lines: [{ text: '49' }, { text: '50' }] })
  expect(next()).toBeUndefined()
})

describe('rates', () => {
  const reading = (writes: number, sumMs: number): Reading => ({
    osd: {
      op_r: 0,
      op_r_out_bytes: 0,
      op_r_latency: perfLatency(0, 0),
      op_w: writes,
      op_w_in_bytes: writes * 100,
      op_w_latency: perfLatency(writes, sumMs),
      recovery_ops: 0,
      recovery_bytes: 0,
    },
    pools: {},
    recovery_from: { 5: { objects: writes, bytes: writes * 10 }, 6: { objects: 1, bytes: 1 } },
    atMs: 0,
    nonce: 1,
  })
  const steady = { osd: 0, before: reading(10, 10), after: reading(16, 16), seconds: 2 }
  const reset = { osd: 1, before: reading(900, 900), after: reading(2, 10), seconds: 2 }

  test('add up over OSDs, weigh latency by operations, and outlast a reset', () => {
    expect(sampleOf([steady, reset], BLANK, 1).of.cluster).toEqual([0, 4, 0, 400, 0, null, 2, 0])
  })
  test('are unknown, not 0, when no OSD has responded', () => {
    expect(new Set(sampleOf([], { ...BLANK, silence: { sinceMs: 0, cause: '' } }, 1).of.cluster)).toEqual(new Set([null]))
  })
  test('make a flow of what has arrived since the last reading', () => {
    expect(flowsOf([steady])).toEqual([{ from: 5, to: 0, objectsPerSecond: 3, bytesPerSecond: 30 }])
  })
  test('are kept for an hour', () => {
    const series = new Series()
    for (const atMs of [0, 5, SAMPLES_KEPT_MS + 1]) series.add(sampleOf([steady], BLANK, atMs))
    expect(series.of('cluster')).toEqual([5, SAMPLES_KEPT_MS + 1].map((atMs) => [atMs, 0, 3, 0, 300, 0, null, 1, 0]))
    expect(series.of('osd.9')).toEqual([])
  })
  test('of an hour are drawn as means, with their gaps', () => {
    const points = Array.from({ length: 3600 }, (_, i): Point => [i * 1000, i < 10 ? null : i % 2])
    const [times, reads] = columnsOf(points, ['reads'], 0, 3_600_000)
    expect([times.length, reads?.[0], reads?.[1]]).toEqual([360, null, 0.5])
  })
})

describe('events', () => {
  const having = (count: number, state: Daemon['state'], ...faults: string[]): Picture => ({
    ...BLANK,
    daemons: Array.from({ length: count }, (_, id) => ({ name: `osd.${id}`, kind: 'osd', state, faults })),
  })
  const told = (before: Picture, after: Picture) => eventsBetween(before, after, []).flatMap(({ changes }) => changes)

  test('name a few of many daemons that end together', () => {
    expect(told(having(100, 'paused'), having(100, 'dead'))).toEqual([{ what: 'ended', who: expect.stringMatching(/osd\.7 \(\+92\)$/) }])
  })
  test('tell of a fault once, though it counts down', () => {
    const failing = (times: number): Picture => having(1, 'running', `s3 '*' --cut --times ${times}`)
    expect(told(having(1, 'running'), failing(3))).toEqual([{ what: 'injected', who: 'osd.0', detail: "s3 '*' --cut" }])
    expect(told(failing(3), failing(2))).toEqual([])
  })
  test("are not made of a user's line in the log", () => {
    expect(['mon.a', 'client.admin'].map((who) => eventsInLine(line('Cluster is now healthy', who)).length)).toEqual([1, 0])
  })
})
