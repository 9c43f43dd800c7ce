// The entry point of the process that runs one job of a backup schedule (backup-jobs.ts). It exits as soon as its monitor has exited or no
// longer extends its lease, because another monitor may then start the job.
import { clearTimeout, setInterval, setTimeout } from 'node:timers'
import { MANAGER_ENTITY } from '../../src/base/mod.ts'
import { removePidFile } from '../../src/datadir/daemon-state.ts'
import { BACKUP, paths } from '../../src/datadir/layout.ts'
import { closeInheritedStores, createPrivateFiles, receiveSignals, yieldMemory } from '../../src/env/node/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import type { Job, Outcome } from '../../src/mon/types.ts'
import { type FromJob, JOB_STOP_MS, type ToJob } from './backup-jobs.ts'
import { becomeDaemon } from './processes.ts'

const PROGRESS_MS = 10_000

export interface JobContext {
  readonly dir: string
  readonly rados: Rados
  readonly signal: AbortSignal
  /** Writes to the monitor's log. */
  warn(text: string): void
  /** Reports progress other than a reply from an OSD. The monitor ends a job that makes none. */
  onProgress(): void
}

export async function backupMain(dir: string, work: (job: Job, context: JobContext) => Promise<Outcome>): Promise<void> {
  let [isRegistered, isEnding] = [false, false]
  const send = (message: FromJob, sent = (): void => {}): void => void process.send?.(message, sent)
  const end = (outcome: Outcome): void => {
    if (isEnding) return
    isEnding = true
    if (isRegistered) removePidFile(dir, BACKUP)
    if (process.connected) send({ outcome }, () => process.exit(0))
    else process.exit(1)
  }
  const stopping = new AbortController()
  const stop = (): void => {
    if (!stopping.signal.aborted) setTimeout(end, JOB_STOP_MS, { state: 'stopped' })
    stopping.abort(new Error('the scheduled job was stopped'))
  }
  const run = async (job: Job, key: Uint8Array): Promise<Outcome> => {
    // `sepiola down` finds the process through this, and stops it while the OSDs still run.
    await becomeDaemon(dir, BACKUP)
    isRegistered = true
    const { signal } = stopping
    await using rados = await Rados.connect({ dir, name: MANAGER_ENTITY, key, signal })
    let [steps, reported] = [0, 0]
    setInterval(() => {
      const total = steps + rados.counters.opsCompleted
      if (total > reported) send({ progress: true })
      reported = total
    }, PROGRESS_MS).unref()
    return await work(job, { dir, rados, signal, warn: (warning) => send({ warning }), onProgress: () => void steps++ })
  }
  const failed = (error: Error): void => end(stopping.signal.aborted ? { state: 'stopped' } : { state: 'failed', error: error.message })

  if (!process.connected) process.exit(1)
  closeInheritedStores()
  createPrivateFiles()
  yieldMemory()
  let lease: NodeJS.Timeout | undefined
  process.on('message', (message: ToJob) => {
    if ('job' in message) run(message.job, Buffer.from(message.key, 'base64')).then(end, failed)
    else if ('stop' in message) stop()
    else if ('leaseMs' in message) {
      clearTimeout(lease)
      lease = setTimeout(end, message.leaseMs, { state: 'failed', error: 'the monitor left the quorum, or did not respond' })
    }
  })
  process.on('disconnect', () => end({ state: 'stopped' }))
  const signals = receiveSignals(paths.pid(dir, BACKUP))
  signals.on('SIGTERM', stop)
  signals.on('SIGINT', stop)
}
