import { expect, test } from 'vitest'
import type { MonContext, MonService } from '../../../../src/mon/core/common/service.ts'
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
  subscriptions.push(context)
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
  subscriptions.push(context)
  expect(sent.splice(0)).toEqual(['a'])
  newest = 3
  subscriptions.pushToWaiting(context)
  expect(sent).toEqual([])
})
