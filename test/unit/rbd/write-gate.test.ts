// The order of writes, flushes and changes at an image's write gate.
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { WriteGate } from '../../../src/rbd/image/write-gate.ts'

test('a flush waits only for earlier writes and delays no later write, and a change waits for all of them', async () => {
  const gate = new WriteGate()
  const events: string[] = []
  const write = (name: string): (() => Promise<void>) => {
    const { promise, resolve } = Promise.withResolvers<void>()
    void gate.pass(() => {
      events.push(name)
      return promise
    })
    return () => setImmediate(resolve())
  }
  const flush = (name: string) => void gate.flushed().then(() => events.push(name))
  const endFirst = write('first')
  flush('first flush')
  const endSecond = write('second')
  flush('second flush')
  const endThird = write('third')
  void gate.closed(async () => events.push('change'))
  await endSecond()
  expect(events.splice(0)).toEqual(['first', 'second', 'third'])
  await endFirst()
  expect(events.splice(0)).toEqual(['first flush', 'second flush'])
  await endThird()
  expect(events).toEqual(['change'])
})
