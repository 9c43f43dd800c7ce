import { expect, test } from 'vitest'
import type { Timers } from '../../../../src/env/mod.ts'
import type { MonContext, MonService } from '../../../../src/mon/core/common/service.ts'
import { SlicedWork } from '../../../../src/mon/core/common/sliced.ts'
import { Publisher } from '../../../../src/mon/sessions/publisher.ts'
import { Subscriptions } from '../../../../src/mon/sessions/subscriptions.ts'
import type { Session } from '../../../../src/msg/mod.ts'

test('those who asked again or told of a failure are sent news before the others, and once', () => {
  let newest = 1
  const service = {
    topics: ['osdmap'],
    versions: () => ({ newest, oldest: 1 }),
    publish: (_topic: string, start: number) => (start > newest ? undefined : { type: 'OsdMaps', body: {}, next: newest + 1 }),
  } as unknown as MonService
  const sent: string[] = []
  const [a, b, c, gone] = ['a', 'b', 'c', 'gone'].map(
    (peer) => ({ peer, pendingBytes: 0, closed: false, send: () => void sent.push(peer) }) as unknown as Session,
  ) as [Session, Session, Session, Session]
  const context = {} as MonContext
  const subscriptions = new Subscriptions([service])
  for (const session of [a, b, c, gone]) subscriptions.subscribe(session, 'osdmap', 1, false)
  new SlicedWork(subscriptions.push(() => context)).finish()
  expect(sent.splice(0)).toEqual(['a', 'b', 'c', 'gone'])

  subscriptions.markWaiting(c)
  subscriptions.subscribe(b, 'osdmap', 2, false)
  subscriptions.markWaiting(gone)
  subscriptions.drop(gone)
  subscriptions.pushToWaiting(context)
  expect(sent).toEqual([]) // they keep waiting
  newest = 2
  subscriptions.pushToWaiting(context)
  expect(sent.splice(0)).toEqual(['c', 'b'])
  new SlicedWork(subscriptions.push(() => context)).finish()
  expect(sent.splice(0)).toEqual(['a'])
  newest = 3
  subscriptions.pushToWaiting(context)
  expect(sent).toEqual([])
})

test('thousands of subscribers are served over several turns, and each gets the version that was committed meanwhile', () => {
  let newest = 1
  const service = {
    topics: ['osdmap'],
    versions: () => ({ newest, oldest: 1 }),
    publish: () => ({ type: 'OsdMaps', body: { newest }, next: newest + 1 }),
  } as unknown as MonService
  const subscriptions = new Subscriptions([service])
  const versions = Array.from({ length: 5000 }, () => 0)
  for (const i of versions.keys()) {
    const send = (_type: string, body: { newest: number }): void => {
      versions[i] = body.newest
    }
    subscriptions.subscribe({ pendingBytes: 0, closed: false, send } as unknown as Session, 'osdmap', 1, false)
  }
  const turns: (() => void)[] = []
  const timers = { soon: (run: () => void) => turns.push(run) } as unknown as Timers
  const publisher = new Publisher({ timers, subscriptions, readable: () => ({}) as MonContext, guarded: (_what, run) => run() })
  publisher.changed()
  turns.shift()?.()
  expect(new Set(versions)).toEqual(new Set([0, 1]))
  newest = 2
  publisher.changed()
  for (const turn of turns) turn()
  expect(new Set(versions)).toEqual(new Set([2]))
})
