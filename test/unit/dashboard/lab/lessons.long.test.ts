// Each lesson's claims, checked against the cluster that it runs on. LAB_SEEDS=12 sets the number of seeds.
import { describe, expect, test } from 'vitest'
import type { LabFrame, LessonId } from '../../../../src/lab-contract/types.ts'
import { lastOperation, nodeOf, pgOf, TestLab } from './support.ts'

const seeds = Array.from({ length: Number(process.env['LAB_SEEDS'] ?? 1) }, (_, i) => i + 1)
const namesIn = (text: string): Set<string> => new Set(text.match(/(osd|mon)\.\w/g))

/** Plays a lesson as the dashboard does. Chapters count from 1. */
async function played(lesson: LessonId, seed: number) {
  const lab = new TestLab()
  let frame = await lab.open({ kind: 'lesson', lesson, seed })
  const { chapters } = frame.lesson!
  const frames = [frame]
  for (const [index, { step, text }] of chapters.entries()) {
    while (frame.step < step) frames.push((frame = await lab.handle({ kind: 'forward', by: 'message', limit: step })))
    expect(frame.lesson?.chapter).toBe(index)
    expect(text.en + text.zh).not.toMatch(/undefined|NaN| -\d/)
    expect(namesIn(text.zh)).toEqual(namesIn(text.en))
  }
  const at = (chapter: number): LabFrame => frames.find(({ step }) => step === chapters[chapter - 1]?.step)!
  const messages = frames.slice(1).flatMap(({ step, messages }) => messages.filter(({ sentStep }) => sentStep === step))
  const sent = (from: number, to: number, type?: string) =>
    messages.filter((one) => one.sentStep > at(from).step && one.sentStep <= at(to).step && one.type === (type ?? one.type))
  /** The objects that a node requested, each with the OSD that it asked. */
  const asked = (from: number, to: number, node: string) =>
    sent(from, to, 'OsdOp')
      .filter((one) => one.from === node)
      .map(({ summary, to }) => `${summary.split(' ')[1]} ${to}`)
  return { lab, at, sent, asked, frames }
}

describe.each(seeds)('with seed %i', (seed) => {
  test('a write takes six messages and is answered when all copies have it; a read takes two', async () => {
    const { at, sent } = await played('write', seed)
    expect(sent(1, 5).map(({ type }) => type)).toEqual(['OsdOp', 'RepOp', 'RepOp', 'RepOpReply', 'RepOpReply', 'OsdOpReply'])
    expect(sent(1, 4, 'OsdOpReply')).toEqual([])
    expect(new Set(pgOf(at(5)).copies.map(({ version }) => version))).toEqual(new Set([`${at(5).epoch}'1`]))
    expect(sent(5, 6).map(({ to }) => to)).toEqual([pgOf(at(6)).primary, 'client.bob'])
    expect(lastOperation(at(6)).value).toBe('hello')
  })

  test('a lost OSD is replaced by the next in line, and gets only what it has missed', async () => {
    const { at, sent } = await played('lost-osd', seed)
    const [lost, ...survivors] = pgOf(at(1)).acting
    expect(sent(1, 2, 'OsdFailure')[0]?.summary).toBe(`${lost} ECONNREFUSED`)
    expect(lastOperation(at(4)).outcome).toBe('waiting')
    expect(pgOf(at(5))).toMatchObject({ acting: survivors, state: 'active+undersized+degraded' })
    expect(sent(1, 7, 'PgPush')).toMatchObject([{ to: lost, summary: expect.stringContaining('diary') }])
    expect(sent(6, 7, 'OsdOpReply').at(-1)?.from).toBe(lost)
    expect(lastOperation(at(7)).value).toBe('Tuesday')
  })

  test('a stale primary answers while its lease holds, and its successor only afterwards', async () => {
    const { at } = await played('stale-primary', seed)
    const stale = (chapter: number) => pgOf(at(chapter)).copies.find(({ osd }) => osd === pgOf(at(1)).primary)!
    expect(pgOf(at(3)).copies.filter(({ isPrimary }) => isPrimary)).toHaveLength(2)
    expect(pgOf(at(4)).state).toContain('wait')
    expect(at(4).operations.slice(-2)).toMatchObject([{ outcome: 'waiting' }, { value: '10' }])
    expect(at(5).timeMs).toBeGreaterThan(stale(5).leaseUntilMs!)
    expect(stale(6).state).toContain('laggy')
    expect(at(6).messages.findLast(({ type }) => type === 'OsdOp')).toMatchObject({ to: stale(6).osd, fate: 'delivered' })
    expect(lastOperation(at(6)).outcome).toBe('waiting')
    expect(lastOperation(at(7)).value).toBe('20')
  })

  test('an election is won by the lowest rank, which collects before it proposes', async () => {
    const { at, sent } = await played('election', seed)
    expect([1, 2, 4, 7].map((chapter) => at(chapter).leader)).toEqual(['mon.a', undefined, 'mon.b', 'mon.a'])
    expect([3, 4].map((chapter) => nodeOf(at(chapter), 'mon.b').mon!.election % 2)).toEqual([1, 0])
    const said = sent(2, 6, 'MonPaxos').map(({ from, summary }) => `${from} ${summary}`)
    expect(said.join()).toMatch(/c ack.*b victory.*b collect.*c last.*b begin.*c accept.*b commit/)
    expect(nodeOf(at(7), 'mon.a').epoch).toBeGreaterThanOrEqual(at(6).epoch)
    expect(nodeOf(at(7), 'osd.3').osd?.in).toBe(false)
  })

  test('a backfill moves data to the new OSD alone, and never leaves fewer than three whole copies', async () => {
    const { at, sent, frames } = await played('backfill', seed)
    const pushes = sent(1, 7, 'PgPush')
    expect(pushes.filter(({ to, summary }) => to !== 'osd.3' || !summary.endsWith('backfill'))).toEqual([])
    expect(at(7).lesson?.chapters[6]?.text.en).toContain(`holds ${pushes.length} of`)
    expect(sent(4, 5, 'RepOp').map(({ to }) => to)).toContain('osd.3')
    expect([6, 7].map((chapter) => pgOf(at(chapter)).copies.length)).toEqual([4, 3])
    const whole = frames.flatMap(({ pgs }) =>
      pgs.map(({ copies }) => copies.filter((c) => c.objects && !c.isBackfilling && !c.missing).length),
    )
    expect(Math.min(...whole)).toBe(3)
  })

  test('a split leaves children with their parents, and later moves the children alone', async () => {
    const { at, sent } = await played('split', seed)
    const places = (chapter: number) => at(chapter).pgs.map(({ copies }) => copies.map(({ osd }) => osd))
    expect(places(3)).toEqual([...places(1), ...places(1)])
    expect(sent(1, 4, 'PgPush')).toEqual([])
    expect(places(6).slice(0, 2)).toEqual(places(1))
    expect(new Set(places(6).flat()).size).toBeGreaterThanOrEqual(new Set(places(1).flat()).size)
    const read = lastOperation(at(6))
    const written = at(1).operations.find(({ object }) => object === read.object)
    expect(read).toMatchObject({ value: written?.value, pg: written?.pg === '1.0' ? '1.2' : '1.3' })
  })

  test('a minority decides nothing, data flows without a quorum, and the next quorum knows all', async () => {
    const { at } = await played('quorum', seed)
    const command = (chapter: number) => at(chapter).operations.find(({ kind }) => kind === 'command')?.outcome
    expect([3, 4, 5, 6].map((chapter) => at(chapter).leader)).toEqual(['mon.b', undefined, undefined, 'mon.a'])
    expect(nodeOf(at(5), 'mon.a').epoch).toBe(at(1).epoch)
    expect(at(5).epoch).toBe(at(3).epoch)
    expect([5, 7].map(command)).toEqual(['waiting', 'done'])
    expect(nodeOf(at(6), 'mon.a').mon?.quorum).toEqual(['mon.a', 'mon.c'])
    expect(at(7).nodes.filter(({ osd }) => osd && !osd.up && !osd.in)).toHaveLength(1)
  })

  test('an S3 key is found from the bucket record without the index, and a large object through its head', async () => {
    const { at, asked } = await played('s3-key', seed)
    const [record, owner, pending, head, directory, shard] = asked(1, 5, 'client.alice')
    expect([record, owner, pending, head, directory, shard].join()).toMatch(
      /^photos .*,owner .*\.pending .*,(default\.\w+)_cat\.jpg .*\.shards .*,\.dir\.\1\.[0-9a-f]{24} /,
    )
    expect(at(4).operations.at(-1)?.outcome).toBe('done')
    expect(asked(4, 5, 'client.bob')).toEqual([record, head])
    expect(asked(5, 6, 'client.bob')).toEqual(['_holiday.mp4 ', '_shadow_', '_shadow_'].map((part) => expect.stringContaining(part)))
    expect([5, 6].map((chapter) => lastOperation(at(chapter)).value)).toEqual(['meow', 'a video'])
  })

  test("a file's data goes directly to objects named after its inode, and a reader with capabilities needs no metadata server", async () => {
    const { lab, at, asked } = await played('file', seed)
    const [first = '', third = '', ...others] = asked(1, 6, 'client.alice')
    const [inode] = first.split('.')
    expect([first.split(' ')[0], third.split(' ')[0], ...others]).toEqual([`${inode}.00000000`, `${inode}.00000002`])
    expect(asked(1, 6, 'mds.a').filter((one) => one.startsWith(`${inode}.`))).toEqual([])
    expect(lastOperation(at(4)).outcome).toBe('waiting')
    expect(asked(5, 6, 'client.bob')).toEqual([third])
    await lab.act({ kind: 'pause', daemon: 'mds.a' })
    await lab.act({ kind: 'read', client: 'client.bob', object: '/notes.txt' })
    await lab.act({ kind: 'write', client: 'client.alice', object: '/other', value: 'x' })
    const ofClients = (await lab.pass(500)).operations.filter(({ client }) => client !== 'mds.a')
    expect(ofClients.slice(-3)).toMatchObject([{ value: 'far away' }, { value: 'hello' }, { outcome: 'waiting' }])
  })

  test('a block is found by dividing its offset, and a link replays a write across two objects', async () => {
    const { lab, at, sent, asked } = await played('image-block', seed)
    expect(asked(1, 4, 'client.alice').join()).toMatch(/^rbd_id\.disk .*rbd_header\.(\w+) .*rbd_data\.\1\.0{15}2 osd\.\d$/)
    const opening = asked(1, 4, 'client.alice')
    expect(asked(4, 5, 'client.bob')).toEqual([...opening, ...opening.slice(0, 2)])
    expect(asked(5, 6, 'client.bob').join()).toMatch(/^rbd_data\.\w+\.0{14}7d osd\.\d$/)
    expect(sent(5, 6, 'OsdOpReply')).toMatchObject([{ summary: 'ENOENT' }])
    expect([5, 6].map((chapter) => lastOperation(at(chapter)).value)).toEqual(['hello', ''])
    await lab.act({ kind: 'write', client: 'client.alice', object: '4194302', value: 'hello' })
    const end = await lab.pass(100)
    expect(end.messages.filter(({ type, sentStep }) => type === 'OsdOp' && sentStep > at(6).step)).toHaveLength(2)
    expect((await lab.handle({ kind: 'open', run: end.run })).messages).toEqual(end.messages)
  })
})
