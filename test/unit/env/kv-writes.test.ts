// The order in which writes, syncs and names reach the disk, so that a synced batch covers all that came before it.
import { describe, expect, test } from 'vitest'
import { type LogEngine, OrderedWrites, uncoveredIn } from '../../../src/env/kv/writes.ts'

function engine() {
  const did: string[] = []
  const state = { logs: [3], fails: false }
  const of: LogEngine = {
    async write(first, ops, sync) {
      if (state.fails) throw new Error('no space')
      did.push(`write ${ops.length} after ${uncoveredIn(first.key)}${sync ? ', sync' : ''}`)
    },
    async deleteRange() {
      did.push('clear')
    },
    logs: () => state.logs,
    async syncLog(log) {
      did.push(`sync ${log}`)
    },
    async syncNames() {
      did.push('sync names')
    },
  }
  return { did, state, of }
}
const put = { type: 'put' as const, key: Uint8Array.of(1), value: Uint8Array.of(2) }

describe('writes of an ordered store', () => {
  test('a synced batch in a new log waits for the older ones', async () => {
    const { did, state, of } = engine()
    const writes = new OrderedWrites(of)
    await writes.batch([put], true)
    await writes.batch([put, put], false)
    state.logs = [3, 5]
    await writes.batch([put], false)
    state.logs = [3, 5, 6]
    await writes.batch([], true)
    await writes.batch([put], true)
    expect(did).toEqual([
      'write 1 after 0, sync',
      'write 2 after 0',
      'write 1 after 3',
      'write 0 after 5, sync',
      'sync 3',
      'sync 5',
      'sync names',
      'write 1 after 0, sync',
    ])
  })
  test('nothing is counted after a removed range until the next sync', async () => {
    const { did, of } = engine()
    const writes = new OrderedWrites(of)
    await writes.deleteRange({ gte: Uint8Array.of(1), lt: Uint8Array.of(2) })
    await writes.batch([put], true)
    await writes.batch([put], false)
    expect(did).toEqual(['clear', 'write 1 after Infinity, sync', 'write 1 after 0'])
  })
  test('calls are executed in order, and none after a failed call', async () => {
    const { did, state, of } = engine()
    const writes = new OrderedWrites(of)
    await Promise.all([writes.batch([put], false), writes.batch([put, put], true), writes.batch([], true)])
    expect(did).toEqual(['write 1 after 0', 'write 2 after 2, sync', 'write 0 after 0, sync'])
    state.fails = true
    await expect(writes.batch([put], false)).rejects.toThrow('no space')
    state.fails = false
    await expect(writes.batch([put], true)).rejects.toThrow('no space')
    await writes.close()
    expect(did).toHaveLength(3)
  })
})
