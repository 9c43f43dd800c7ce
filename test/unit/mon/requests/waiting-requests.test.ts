import { expect, test } from 'vitest'
import { WaitingRequests } from '../../../../src/mon/requests/waiting-requests.ts'
import type { Message } from '../../../../src/msg/mod.ts'

test('many waiting requests are retried over several turns, in order, and ahead of new ones', () => {
  const turns: (() => void)[] = []
  const retried: number[] = []
  const request = (n: number) => ({ n, message: { type: 'MonCommand' } as Message })
  const waiting = new WaitingRequests<ReturnType<typeof request>>(
    ({ n }) => retried.push(n),
    (run) => turns.push(run),
  )
  expect(waiting.queueBehindWoken(request(0))).toBe(false)
  for (let n = 0; n < 250; n++) waiting.add(request(n))
  waiting.wake()
  expect(retried).toHaveLength(100)
  expect(waiting.queueBehindWoken(request(250))).toBe(true)
  for (const turn of turns) turn()
  expect(retried).toEqual(Array.from({ length: 251 }, (_, n) => n))
  expect(waiting.queueBehindWoken(request(251))).toBe(false)
})
