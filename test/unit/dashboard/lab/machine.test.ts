// The laboratory's machine: stepping, going back, acting, links, and runs of `npm run sim`.
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { queryOf, runOf } from '../../../../src/lab-contract/link.ts'
import { type LabAction, type LabOrigin, LabRefusal } from '../../../../src/lab-contract/types.ts'
import { runJob } from '../../../sim/workloads.ts'
import { lastOperation, nodeOf, pgOf, TestLab } from './support.ts'

const SMALL: LabOrigin = { kind: 'cluster', seed: 5, mons: 1, osds: 2, pgs: 1, size: 2 }
const WRITE = { kind: 'write', client: 'client.alice', object: '-<b>"a"&%+#\n../雪', value: '你好 & <i>' } as const
const openLink = async (lab: TestLab, query: string) => lab.handle({ kind: 'open', run: runOf(query)! })

describe('a cluster', () => {
  test('shows a message as it flies, is held and is lost, with its fields', async () => {
    const lab = new TestLab()
    await lab.open(SMALL)
    let frame = await lab.act(WRITE)
    while (frame.messages.at(-1)?.type !== 'RepOp') frame = await lab.handle({ kind: 'forward', by: 'message' })
    const { id, to } = frame.messages.at(-1)!
    const { inspected } = structuredClone(await lab.handle({ kind: 'inspect', message: id }))
    expect(inspected).toMatchObject({ fate: 'flying', fields: { pg: '1.0', data: WRITE.value, entry: { oid: { name: WRITE.object } } } })
    await lab.act({ kind: 'pause', daemon: to })
    expect((await lab.pass(200)).inspected?.fate).toBe('held')
    expect((await lab.act({ kind: 'kill', daemon: to })).inspected?.fate).toBe('lost')
    expect((await lab.seek(frame.step)).inspected).toEqual(inspected)
  })

  test('stops at heartbeats only when they are shown', async () => {
    const lab = new TestLab()
    await lab.open(SMALL)
    const quiet = await lab.pass(1000)
    expect(quiet.messages.some(({ isRoutine }) => isRoutine)).toBe(false)
    const skipped = await lab.handle({ kind: 'back', by: 'message' })
    await lab.seek(quiet.step)
    expect((await lab.handle({ kind: 'show', routine: true })).messages.map(({ type }) => type)).toContain('OsdPing')
    expect((await lab.handle({ kind: 'back', by: 'message' })).step).toBeGreaterThan(skipped.step)
  })

  test('has the same frames by replay and by link as it had the first time', async () => {
    const lab = new TestLab(undefined, 20)
    await lab.open(SMALL)
    await lab.handle({ kind: 'show', routine: true })
    const actions: LabAction[] = [
      WRITE,
      { kind: 'partition', groups: [['osd.0'], ['osd.1', 'client.bob']] },
      { kind: 'add-osd' },
      { kind: 'heal' },
      { kind: 'split' },
      { kind: 'read', client: 'client.bob', object: WRITE.object },
    ]
    const frames = []
    for (const action of actions) frames.push(await lab.act(action), await lab.pass(50))
    const last = frames.at(-1)!
    expect(lastOperation(last).value).toBe(WRITE.value)
    for (const frame of frames) {
      expect(await lab.seek(frame.step)).toEqual({ ...frame, lastStep: last.step, run: { ...last.run, step: frame.step } })
    }
    expect(await openLink(lab, queryOf(last.run))).toEqual(last)
  })

  test('forgets the future when one acts in the past', async () => {
    const lab = new TestLab()
    const { step } = await lab.open(SMALL)
    await lab.act(WRITE)
    await lab.pass(50)
    await lab.seek(step)
    const action = { kind: 'read', client: 'client.bob', object: WRITE.object } as const
    expect(await lab.act(action)).toMatchObject({ lastStep: step + 1, run: { actions: [{ step, action }] } })
    expect((await lab.pass(50)).operations).toMatchObject([{ outcome: 'failed', error: 'ENOENT' }])
  })

  test('refuses bad actions and links with their cause, and stays as it was', async () => {
    const lab = new TestLab()
    const frame = await lab.open(SMALL)
    await expect(lab.act({ kind: 'kill', daemon: 'osd.7' })).rejects.toThrow('Daemon osd.7 does not exist')
    await expect(lab.act({ kind: 'out', daemon: 'mon.a' })).rejects.toThrow('not an OSD')
    await expect(lab.act({ ...WRITE, object: 'x'.repeat(1000) })).rejects.toThrow('1 to 64')
    await expect(lab.act({ kind: 'partition', groups: [['osd.0'], ['osd.0']] })).rejects.toThrow('two groups')
    const links = [
      'osds=11',
      'osds=2',
      'step=-1',
      'lesson=x',
      'workload=x',
      'do={',
      'do=[[9,"kill"]]',
      'mons=1&osds=1&size=1&do=[[0,"heal"]]',
    ]
    for (const link of links) await expect(openLink(lab, `seed=1&${link}`), link).rejects.toThrow(LabRefusal)
    expect(await lab.seek(frame.step)).toEqual(frame)
  })

  test('ends an endless move when it is interrupted', async () => {
    const lab: TestLab = new TestLab(() => lab.interrupt())
    const { step } = await lab.open(SMALL)
    expect((await lab.seek(1e12)).step).toBe(step + 1000)
  })
})

test('a lesson that is taken over keeps its past, and its link holds only what the user did', async () => {
  const lab = new TestLab()
  const { lesson } = await lab.open({ kind: 'lesson', lesson: 'write', seed: 1 })
  const daemon = pgOf(await lab.seek(lesson!.chapters[2]!.step)).acting[1]!
  await lab.act({ kind: 'pause', daemon })
  const frame = await lab.pass(100)
  expect([nodeOf(frame, daemon).process, lastOperation(frame).outcome]).toEqual(['paused', 'waiting'])
  expect(frame).toMatchObject({ lesson: { isTakenOver: true, chapters: { length: 3 } }, run: { actions: { length: 1 } } })
  expect(await openLink(lab, queryOf(frame.run))).toEqual(frame)
})

describe('a run of npm run sim', () => {
  const job = { workload: 'objects', seed: 108, snapshots: false, plain: true } as const

  test('fails as the command does, with the same trace, however it is stepped through', async () => {
    const planted = vi.spyOn(SimCluster.prototype, 'acknowledged').mockImplementation(function (this: SimCluster) {
      if (this.world.nowMs > 2000) this.violation('planted')
    })
    onTestFinished(() => planted.mockRestore())
    const withoutStack = (report = ''): string => report.replace(/\n +at .*/g, '')
    const { traceHash, report } = await runJob(job)
    const lab = new TestLab()
    await openLink(lab, queryOf({ origin: { kind: 'sim', ...job }, actions: [] }))
    for (let i = 0; i < 200; i++) await lab.handle({ kind: 'forward', by: 'message' })
    const { verdict, operations } = await lab.handle({ kind: 'finish' })
    expect(verdict).toMatchObject({ ok: false, traceHash, command: 'npm run sim -- --no-snapshots --plain --seed 108' })
    expect(withoutStack(verdict?.report)).toBe(withoutStack(report))
    expect(operations.map(({ outcome }) => outcome)).toContain('done')
    const { events } = await lab.seek(verdict!.failedStep!)
    expect(events.at(-1)).toMatchObject({ kind: 'violation', text: { en: 'planted' } })
    expect(events.map(({ kind }) => kind)).toContain('fault')
  })

  test('does not accept actions, and leaves nothing behind when it is closed halfway', async () => {
    const listeners = process.listenerCount('unhandledRejection')
    const lab = new TestLab()
    await lab.open({ kind: 'sim', ...job })
    await expect(lab.act({ kind: 'heal' })).rejects.toThrow('does not accept actions')
    await lab.close()
    expect(process.listenerCount('unhandledRejection')).toBe(listeners)
  })
})
