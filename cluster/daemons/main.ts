// The entry point of a daemon's process, `sepiola daemon NAME --dir D`. It is started by `up`, `cluster start` and Cluster.start.

import { existsSync } from 'node:fs'
import { clearInterval, setInterval, setTimeout } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { causesOf } from '../../src/base/causes.ts'
import { type ErrorCode, hostPort, isError, logFailure, logUnless, Options, setProcessLog } from '../../src/base/mod.ts'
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
import { createNodeEnv, createPrivateFiles, receiveSignals, shrinkAtRest } from '../../src/env/node/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'
import { type Faults, injectable } from '../faults/injected.ts'
import { type FaultReceipt, readFaultFiles } from '../faults/run-files.ts'
import { readUses, remainingFaults, usesWith } from '../faults/s3-faults.ts'
import { memoryPlanOf } from '../memory/plan.ts'
import { limitBuffers, tuneHeap } from '../memory/tune.ts'
import { BoundedLog } from './bounded-log.ts'
import { becomeDaemon, notifyParent, wakePaused } from './processes.ts'
import { logUnhandledRejections } from './rejections.ts'
import type { RunningDaemon } from './running-daemon.ts'
import { startDaemon } from './start.ts'

/**
 * The delay between becoming ready and setting V8 flags. The flags stop the loading and caching of compiled code, so the startup code must
 * have run by then.
 */
const STARTED_AFTER_MS = 1500

/**
 * Passes the S3 faults to a gateway and counts their uses in a file. Each use is written before the response is sent, so a client that has
 * seen a fault finds it counted, even after a restart.
 */
function followS3Faults(dir: string, name: string, { s3 = [] }: Faults, set: NonNullable<RunningDaemon['setS3Faults']>): void {
  const path = paths.faultUses(dir, name)
  const count = (used?: S3Fault): void => replaceFile(path, JSON.stringify(usesWith(readUses(path), s3, used)))
  set(remainingFaults(s3, readUses(path)), count)
  if (s3.length > 0 || existsSync(path)) count()
}

/** The time that an orphaned daemon may take to stop gracefully. */
const ABANDONED_STOP_MS = 20_000
const STOPS_AFTER: Readonly<Record<DaemonKind, readonly DaemonKind[]>> = {
  rgw: [],
  mds: [],
  osd: ['rgw', 'mds'],
  mon: ['rgw', 'mds', 'osd'],
}
const alive = (dir: string, layout: ClusterLayout): DaemonId[] => daemonsOf(layout).filter(({ name }) => isAlive(daemonState(dir, name)))

/** Waits until the daemons that depend on this daemon have exited. */
async function waitForDependents(dir: string, layout: ClusterLayout, { kind }: DaemonId): Promise<void> {
  for (const until = performance.now() + ABANDONED_STOP_MS / 2; performance.now() < until; await sleep(50)) {
    if (!alive(dir, layout).some((other) => STOPS_AFTER[kind].includes(other.kind))) return
  }
}

/**
 * Runs a daemon in this process until it is signalled to stop. The promise resolves once the daemon has started. The exit code is 0 after a
 * graceful stop and 1 after a failure.
 */
export async function daemonMain(dir: string, name: string): Promise<void> {
  const bounded = new BoundedLog(dir, name)
  const log = bounded.createLogger()
  setProcessLog(log.child({ daemon: name }))
  createPrivateFiles()
  let isRunning = false
  const fail = async (what: string, cause: unknown): Promise<never> => {
    const error = isRunning && isMoved(dir) ? new Error(movedText(dir), { cause }) : cause
    const message = isError(error) ? error.message : String(error)
    const causes = causesOf(error)
    log.error({ daemon: name, err: isError(error) ? (error.stack ?? message) : message, causes }, what)
    await notifyParent({ error: `${name}: ${message}`, code: (error as { code?: ErrorCode } | undefined)?.code, causes })
    process.exit(1)
  }
  process.on('uncaughtException', (error) => void fail('exiting after an unexpected error', error))
  if (name.startsWith('rgw.')) logUnhandledRejections(log.child({ daemon: name }))
  else process.on('unhandledRejection', (error) => void fail('exiting after an unexpected rejection', error))
  try {
    const daemon = parseDaemonId(name)
    const layout = readLayout(dir)
    const memory = memoryPlanOf(layout, 'processes')
    const options = new Options(layout.options, memory.optionDefaults)
    let logFrom = logBytes(dir, name)
    const base = createNodeEnv({ logger: log, tls: daemonTls(dir, layout) })
    let names = daemonsByAddress(layout)
    let started: RunningDaemon | undefined
    let stopping: Promise<void> | undefined
    let receipt: FaultReceipt = { digest: '' }
    const injected = injectable(base, name, (to) => names.get(hostPort(to)))
    const followFaults = (): void => {
      names = daemonsByAddress(readLayout(dir)) // OSDs may have been added since
      const { faults, links, digest } = readFaultFiles(dir)
      if (digest !== receipt.digest) receipt = { digest }
      injected.set(faults[name] ?? {})
      if (started?.setS3Faults) followS3Faults(dir, name, faults[name] ?? {}, started.setS3Faults)
      injected.setLinks(links)
    }
    const updatePidFile = (): void => {
      if (isRunning && !stopping) writePidFile(dir, name, { ready: started !== undefined, logFrom, faults: receipt })
    }
    const confirmFaults = async (): Promise<void> => {
      followFaults()
      updatePidFile()
      const { digest } = receipt
      const space = await started?.inside.spaceView?.()
      if (!space || receipt.digest !== digest) return
      receipt = { digest, space }
      updatePidFile()
    }
    followFaults()
    const signals = receiveSignals(paths.pid(dir, name))
    signals.on('SIGUSR2', () => void confirmFaults().catch(logFailure(log, 'cannot load or confirm the injected faults')))
    const lock = await becomeDaemon(dir, name, logFrom)
    isRunning = true
    const keepAlive = setInterval(() => {}, 1 << 30)
    // Only the holder of the lock rotates the log.
    bounded.options = options
    bounded.onRotated = () => {
      const isRecorded = logFrom === 0
      logFrom = 0
      try {
        if (!isRecorded) updatePidFile()
      } catch (error) {
        // The disk is full. The offset serves only to find the cause of an exit.
        logUnless(error, log, 'cannot update the pid file', 'ENOSPC', 'EDQUOT')
      }
    }
    let reserving: Promise<void> | undefined
    const end = async (reason: string): Promise<void> => {
      log.info({ daemon: name, reason }, 'stopping')
      try {
        await reserving
        await started?.stop()
        removePidFile(dir, name)
      } catch (error) {
        await fail('could not stop gracefully', error)
      }
      clearInterval(keepAlive)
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
    started = await startDaemon(injected.env, dir, layout, daemon, (error) => void fail('exiting after a fatal error', error), {
      options,
      memory,
    })
    followFaults()
    signals.on('SIGHUP', () => {
      try {
        started?.useKey?.()
        log.info({ daemon: name }, 'reloaded the keyring')
      } catch (error) {
        log.error({ daemon: name, err: (error as Error).message }, 'could not reload the keyring; keeping the current key')
      }
    })
    updatePidFile()
    await notifyParent({ ready: true })
    if (process.connected) process.disconnect()
    if (!stopping && !isTemporary(dir)) {
      reserving = createReserve(base, dir, layout, daemon).catch((error: Error) =>
        log.warn({ daemon: name, err: error.message }, 'the reserve file could not be created'),
      )
    }
    limitBuffers(memory, daemon.kind, { hasArenas: daemon.kind === 'osd' })
    setTimeout(() => tuneHeap(memory), STARTED_AFTER_MS)
    shrinkAtRest()
  } catch (error) {
    await fail('could not start', error)
  }
}
