import { describe, expect, test } from 'vitest'
import { ClusterLog } from '../../../src/librados/monitors/cluster-log.ts'
import type { LogLine } from '../../../src/librados/ports/monitors.ts'

function watched(): { log: ClusterLog; subscribed: () => boolean; say: (text: string) => void } {
  let subscribed = false
  const log = new ClusterLog({ followLog: (isWanted) => void (subscribed = isWanted) })
  const say = (text: string): void => log.take([{ who: 'mon.a', stampMs: 0, level: 'info', channel: 'cluster', text }])
  return { log, subscribed: () => subscribed, say }
}

async function readAll(lines: AsyncIterable<LogLine>): Promise<string[]> {
  const seen: string[] = []
  for await (const { text } of lines) seen.push(text)
  return seen
}

describe('watching the cluster log', () => {
  test('closing the connection ends the watch of a reader that waits', async () => {
    const { log, subscribed, say } = watched()
    const readers = [readAll(log.watch()), readAll(log.watch())]
    say('one')
    await new Promise((resolve) => setImmediate(resolve))
    log.close()
    expect(await Promise.all(readers)).toEqual([['one'], ['one']])
    expect(subscribed()).toBe(false)
    expect(await readAll(log.watch())).toEqual([])
  })
  test('so does its signal', async () => {
    const { log, subscribed, say } = watched()
    const stop = new AbortController()
    const reader = readAll(log.watch(stop.signal))
    say('one')
    await new Promise((resolve) => setImmediate(resolve))
    stop.abort()
    expect(await reader).toEqual(['one'])
    expect(subscribed()).toBe(false)
  })
})
