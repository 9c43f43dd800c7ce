// The entry point of the dashboard's process. The dashboard is not a cluster daemon: faults do not affect it, so it can always show and
// clear them.

import { setInterval } from 'node:timers'
import { causesOf } from '../../src/base/causes.ts'
import { Options, setProcessLog } from '../../src/base/mod.ts'
import { isAlive, removePidFile, settledStates, writePidFile } from '../../src/datadir/daemon-state.ts'
import { DASHBOARD, followLayout, paths, readLayout } from '../../src/datadir/layout.ts'
import { whenAbandoned } from '../../src/datadir/owner-process.ts'
import { receiveSignals } from '../../src/env/node/mod.ts'
import { BoundedLog } from '../daemons/bounded-log.ts'
import { processRunner } from '../daemons/process-runner.ts'
import { becomeDaemon, notifyParent, wakePaused } from '../daemons/processes.ts'
import { readSettings } from './settings.ts'
import { startDashboardServer } from './starter.ts'

const LOOK_EVERY_MS = 1000
/**
 * The time after its last use for which the dashboard keeps running without any daemon. This lets a user who killed them all start them
 * again.
 */
const OUTLIVES_MS = 60_000

/** Runs the dashboard until it is signalled to stop. The promise resolves once it has started. */
export async function dashboardMain(dir: string): Promise<void> {
  const bounded = new BoundedLog(dir, DASHBOARD)
  const log = bounded.createLogger().child({ daemon: DASHBOARD })
  setProcessLog(log)
  try {
    const layout = followLayout(dir, readLayout(dir))
    const runner = processRunner(dir, layout)
    const settings = readSettings(dir)
    const lock = await becomeDaemon(dir, DASHBOARD)
    bounded.options = new Options(layout().options)
    const server = await startDashboardServer({
      ...settings,
      cluster: { dir, runner, log, layout, password: settings.password },
    })
    let isEnding = false
    const end = (): void => {
      if (isEnding) return
      isEnding = true
      void server.stop().finally(async () => {
        removePidFile(dir, DASHBOARD)
        await lock.release()
        process.exit(0)
      })
    }
    const signals = receiveSignals(paths.pid(dir, DASHBOARD))
    signals.on('SIGTERM', end)
    signals.on('SIGINT', end)
    whenAbandoned(dir, () => {
      wakePaused(dir, layout())
      end()
    })
    setInterval(() => {
      if (server.idleMs >= OUTLIVES_MS && settledStates(dir, runner.states)?.some(isAlive) === false) end()
    }, LOOK_EVERY_MS)
    writePidFile(dir, DASHBOARD, { ready: true })
    await notifyParent({ ready: true })
    if (process.connected) process.disconnect()
  } catch (error) {
    await notifyParent({ error: (error as Error).message, causes: causesOf(error) })
    process.exit(1)
  }
}
