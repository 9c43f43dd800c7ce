// A scheduled job that makes no progress is ended, so that it does not block the other jobs.
import type { ChildProcess } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { startJob, type ToJob } from '../../../cluster/daemons/backup-jobs.ts'
import { silentLogger, utf8 } from '../../../src/base/mod.ts'
import { reporting } from '../../../src/cli/backup/repository.ts'
import { memoryTarget } from '../../support/memory-target.ts'

const MINUTE = 60_000
const timers = {
  after(ms: number, callback: () => void) {
    const timer = setTimeout(callback, ms)
    return { cancel: () => clearTimeout(timer) }
  },
}
const JOB = { kind: 'backup', schedule: 'nightly', settings: { target: '/backups', 'passphrase-file': '/passphrase' } } as const

test.each(['stops', 'is paused'])('a job runs as long as it advances, and fails after an hour without progress if it %s', async (kind) => {
  vi.useFakeTimers()
  let hasEnded = false
  const child = new EventEmitter()
  const end = (): void => {
    hasEnded = true
    child.emit('close', null, 'SIGKILL')
  }
  const send = (message: ToJob): void => {
    if (!('stop' in message) || kind === 'is paused') return
    child.emit('message', { outcome: { state: 'stopped' } })
    end()
  }
  const { outcome } = startJob(
    () => Object.assign(child, { connected: true, send, kill: end }) as unknown as ChildProcess,
    JOB,
    utf8('key'),
    silentLogger,
    timers,
  )
  for (let n = 0; n < 100; n++) {
    vi.advanceTimersByTime(59 * MINUTE)
    child.emit('message', { progress: true })
  }
  expect(hasEnded).toBe(false)
  vi.advanceTimersByTime(61 * MINUTE)
  vi.useRealTimers()
  expect(hasEnded).toBe(true)
  expect(await outcome).toMatchObject({ state: 'failed', error: expect.stringContaining('no progress') })
})

test('neither a failed request nor the renewal of a lock is progress', async () => {
  let steps = 0
  const target = reporting(memoryTarget(new Map()), () => steps++)
  await target.write('locks/own', utf8('lock'))
  await expect(target.read('packs/one')).rejects.toThrow()
  expect(steps).toBe(0)
  await target.write('packs/one', utf8('data'))
  expect([await target.read('packs/one'), steps]).toEqual([utf8('data'), 2])
})
