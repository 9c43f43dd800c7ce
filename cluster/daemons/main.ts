// The body of a daemon's process: `sepiola daemon NAME --dir D`, started by `up`, `cluster start` and Cluster.start.

import { existsSync } from 'node:fs'
import { clearInterval, setInterval, setTimeout } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { hostPort, isError } from '../../src/base/mod.ts'
import { removeTemporaryCluster } from '../../src/datadir/creation.ts'
import { daemonState, isAlive, logBytes, removePidFile, writePidFile } from '../../src/datadir/daemon-state.ts'
import { replaceFile } from '../../src/datadir/files.ts'
import {
  type ClusterLayout,
  type DaemonId,
  type DaemonKind,
  daemonsByAddress,
  daemonsOf,
  followLayout,
  parseDaemonId,
  paths,
  readLayout,
} from '../../src/datadir/layout.ts'
import { isMoved, isTemporary, movedText, whenAbandoned } from '../../src/datadir/owner-process.ts'
import { createReserve } from '../../src/datadir/reserves.ts'
import { daemonTls } from '../../src/datadir/tls.ts'
import {
  countBuffers,
  createNodeEnv,
  createPinoLogger,
  createPrivateFiles,
  keepCodeInPauses,
  limitBufferGarbage,
  receiveSignals,
  shrinkAtRest,
  tuneYoungGeneration,
} from '../../src/env/node/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'
import { type Faults, injectable, readFaults } from '../faults/injected.ts'
import { partitionable, readPartition } from '../faults/partitions.ts'
import { readUses, remainingFaults, usesWith } from '../faults/s3-faults.ts'
import { becomeDaemon, notifyParent, wakePaused } from './processes.ts'
import { type RunningDaemon, startDaemon } from './start.ts'

/** What daemons have in memory is mostly buffers. With 200 an OSD under small writes takes 60 MiB more than with 100, with which large writes cost a tenth more CPU. */
const HEAP_GROWING_PERCENT = 125
/** A gateway's memory budget, and room for buffers that wait for the collector. */
const GATEWAY_BUFFER_BYTES = 192 << 20
/** So long after it is ready a daemon has run what a start needs: V8's flags end the loading and keeping of compiled code. */
const STARTED_AFTER_MS = 1500

/**
 * Each use is on disk before the request is answered: whoever has seen a fault finds it counted, after a restart too. The same file tells whoever
 * has injected faults that the gateway knows of them.
 */
function followS3Faults(dir: string, name: string, { s3 = [] }: Faults, set: NonNullable<RunningDaemon['setS3Faults']>): void {
  const path = paths.faultUses(dir, name)
  const count = (used?: S3Fault): void => replaceFile(path, JSON.stringify(usesWith(readUses(path), s3, used)))
  set(remainingFaults(s3, readUses(path)), count)
  if (s3.length > 0 || existsSync(path)) count()
}

/** How long a daemon that nobody looks after any more may take to end in order. */
const ABANDONED_STOP_MS = 20_000
const STOPS_AFTER: Readonly<Record<DaemonKind, readonly DaemonKind[]>> = {
  rgw: [],
  mds: [],
  osd: ['rgw', 'mds'],
  mon: ['rgw', 'mds', 'osd'],
}
const alive = (dir: string, layout: ClusterLayout): DaemonId[] => daemonsOf(layout).filter(({ name }) => isAlive(daemonState(dir, name)))

/** Waits for those that need this one to end. */
async function waitForDependents(dir: string, layout: ClusterLayout, { kind }: DaemonId): Promise<void> {
  for (const until = performance.now() + ABANDONED_STOP_MS / 2; performance.now() < until; await sleep(50)) {
    if (!alive(dir, layout).some((other) => STOPS_AFTER[kind].includes(other.kind))) return
  }
}

/** Runs until told to stop; the returned promise is for the start only. Exit codes: 0 stopped in order, 1 failed. */
export async function daemonMain(dir: string, name: string): Promise<void> {
  const log = createPinoLogger({ level: process.env['SEPIOLA_LOG_LEVEL'] ?? 'info' })
  createPrivateFiles()
  let isRunning = false
  const fail = async (what: string, cause: unknown): Promise<never> => {
    const error = isRunning && isMoved(dir) ? new Error(movedText(dir), { cause }) : cause
    const message = isError(error) ? error.message : String(error)
    log.error({ daemon: name, err: isError(error) ? (error.stack ?? message) : message }, what)
    await notifyParent({ error: `${name}: ${message}`, code: (error as { code?: unknown } | undefined)?.code })
    process.exit(1)
  }
  process.on('uncaughtException', (error) => void fail('ended by an unexpected error', error))
  process.on('unhandledRejection', (error) => {
    // A gateway keeps no state that abandoned work could damage, so a defect in one request must not cost the others.
    if (name.startsWith('rgw.')) log.error({ daemon: name, err: isError(error) ? error.stack : String(error) }, 'unexpected rejection')
    else void fail('ended by an unexpected rejection', error)
  })
  try {
    const daemon = parseDaemonId(name)
    const layout = readLayout(dir)
    const logFrom = logBytes(dir, name)
    const base = createNodeEnv({ logger: log, tls: daemonTls(dir, layout) })
    let names = daemonsByAddress(layout)
    let started: RunningDaemon | undefined
    const injected = injectable(base, name)
    const control = partitionable(injected.env, name, (to) => names.get(hostPort(to)))
    const followFaults = (): void => {
      names = daemonsByAddress(readLayout(dir)) // OSDs may have come since
      const faults = readFaults(paths.faults(dir))[name] ?? {}
      injected.set(faults)
      if (started?.setS3Faults) followS3Faults(dir, name, faults, started.setS3Faults)
      control.set(readPartition(paths.partition(dir)))
    }
    followFaults()
    const signals = receiveSignals(paths.pid(dir, name))
    signals.on('SIGUSR2', followFaults)
    const lock = await becomeDaemon(dir, name, logFrom)
    isRunning = true
    const keepAlive = setInterval(() => {}, 1 << 30)
    let stopping: Promise<void> | undefined
    let reserving: Promise<void> | undefined
    const end = async (reason: string): Promise<void> => {
      log.info({ daemon: name, reason }, 'stopping')
      try {
        await reserving
        await started?.stop()
      } catch (error) {
        await fail('could not stop in order', error)
      }
      clearInterval(keepAlive)
      removePidFile(dir, name)
      await lock.release()
    }
    const stop = (reason: string): Promise<void> => (stopping ??= end(reason))
    const stopAndExit = (reason: string): void => void stop(reason).then(() => process.exit(0))
    signals.on('SIGTERM', () => stopAndExit('SIGTERM'))
    signals.on('SIGINT', () => stopAndExit('SIGINT'))
    whenAbandoned(dir, async (owner) => {
      if (!owner) return fail('ended', new Error(movedText(dir)))
      setTimeout(() => process.exit(1), ABANDONED_STOP_MS)
      // Daemons may have been added since this one started.
      const now = followLayout(dir, layout)()
      wakePaused(dir, now)
      await waitForDependents(dir, now, daemon)
      await stop(owner.why)
      if (owner.isTemporary && alive(dir, now).length === 0) removeTemporaryCluster(dir)
      process.exit(0)
    })
    started = await startDaemon(
      { ...injected.env, network: control.network },
      dir,
      layout,
      daemon,
      (error) => void fail('cannot go on', error),
    )
    followFaults()
    signals.on('SIGHUP', () => {
      try {
        started?.useKey?.()
        log.info({ daemon: name }, 'the keyring has been read again')
      } catch (error) {
        log.error({ daemon: name, err: (error as Error).message }, 'the keyring cannot be read: the key stays')
      }
    })
    writePidFile(dir, name, { ready: true, logFrom })
    await notifyParent({ ready: true })
    if (process.connected) process.disconnect()
    if (!stopping && !isTemporary(dir)) {
      reserving = createReserve(base, dir, layout, daemon).catch((error: Error) =>
        log.warn({ daemon: name, err: error.message }, 'the reserve file could not be created'),
      )
    }
    setTimeout(() => {
      countBuffers(HEAP_GROWING_PERCENT)
      keepCodeInPauses()
      tuneYoungGeneration()
      if (daemon.kind === 'rgw') limitBufferGarbage(GATEWAY_BUFFER_BYTES)
    }, STARTED_AFTER_MS)
    shrinkAtRest()
  } catch (error) {
    await fail('could not start', error)
  }
}
