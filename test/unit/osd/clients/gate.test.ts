import { expect, test } from 'vitest'
import { Options } from '../../../../src/base/mod.ts'
import type { Session } from '../../../../src/msg/types.ts'
import { ClientGate } from '../../../../src/osd/clients/gate.ts'

test('a message that waited for budget does not overtake those queued after the message that released it', () => {
  const later: (() => void)[] = []
  const gate = new ClientGate(new Options({ osd_client_message_cap: 2 }), { soon: (run) => void later.push(run) })
  const session = {
    peer: 'client.a',
    peerNonce: 1,
    peerAddr: { host: '::1', port: 1 },
    peerCaps: {},
    pause() {},
    resume() {},
  } as unknown as Session
  const queue: [name: string, done: () => void][] = []
  const served: string[] = []
  for (const name of ['first', 'second']) gate.enter(session, 0, (done) => queue.push([name, done]))
  gate.enter(session, 0, () => served.push('third'))
  for (const [name, done] of queue) {
    served.push(name)
    done()
  }
  for (const run of later) run()
  expect(served).toEqual(['first', 'second', 'third'])
})
