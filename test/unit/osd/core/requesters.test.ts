// The set of clients that have requests in a log.
import { describe, expect, test } from 'vitest'
import { Requesters } from '../../../../src/osd/core/requesters.ts'

describe('whose requests are known', () => {
  test('a request newer than all that are known of its client’s life is no suspect', () => {
    const requesters = new Requesters()
    const of = (client: string, incarnation: number, tid: number) => ({ client, incarnation, tid })
    requesters.add(of('client.1', 1, 5))
    requesters.add(of('client.1', 1, 3))
    requesters.add(of('client.2', 1, 1))
    requesters.add(of('client.1', 2, 9))
    expect(requesters.suspect(of('client.1', 1, 4))).toMatchObject({ client: 'client.1', incarnation: 1 })
    for (const newer of [of('client.1', 1, 6), of('client.2', 1, 2), of('client.3', 1, 1), of('client.1', 3, 1)])
      expect(requesters.suspect(newer)).toBeUndefined()
  })
  test('a life is forgotten with the last of its requests', () => {
    const requesters = new Requesters()
    const [first, second] = [1, 2].map((tid) => ({ client: 'client.1', incarnation: 7, tid }))
    for (const reqid of [first, second]) requesters.add(reqid as never)
    requesters.drop(first as never)
    expect(requesters.suspect(first as never)).toBeDefined()
    requesters.drop(second as never)
    expect(requesters.suspect(first as never)).toBeUndefined()
  })
})
