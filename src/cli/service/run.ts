// `sepiola service`: the dispatcher, and `service run`, the main process of the service. Its output goes to the journal, so it prints no
// keys, passwords or tokens.
import { existsSync } from 'node:fs'
import { Cluster, daemonsOf, isAlive, readLayout } from '../../../cluster/mod.ts'
import { awaitAddressesAndDisks, BoundedLog, supervise } from '../../../cluster/service/mod.ts'
import { isExpected, Options, SepiolaError } from '../../base/mod.ts'
import { paths } from '../../datadir/layout.ts'
import { markSupervised } from '../../datadir/owner-process.ts'
import { assertRunsDaemons, commandWord, createPrivateFiles } from '../../env/node/mod.ts'
import { takeNotifier } from '../../env/node/service-manager.ts'
import type { Globals } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import { assertNotRootToStart } from '../common/owner.ts'
import { parseServerArguments } from '../server/arguments.ts'
import { parseServiceArguments, type ServiceArguments } from './arguments.ts'
import { START_SECONDS } from './definition.ts'
import { installService, printService, uninstallService } from './install.ts'

function readyText(cluster: Cluster): string {
  const running = cluster.daemons().filter(isAlive).length
  const health = cluster.startedHealth === 'NO_QUORUM' ? 'waiting for a quorum of the monitors' : cluster.startedHealth
  return `started ${running} of ${daemonsOf(cluster.layout).length} daemons; state at start: ${health}`
}

async function serve({ dir, waitSeconds, variables, server }: ServiceArguments, globals: Globals, io: CliIo): Promise<void> {
  assertRunsDaemons()
  if (server && variables !== undefined) process.env['SEPIOLA_CONFIG_ENV_FILE'] = variables
  if (io.ownsProcess) {
    if (server) (await import('../server/young-generation.ts')).sizeYoungGeneration(server.argv)
    createPrivateFiles()
  }
  const { signal } = io
  const report = (text: string): void => io.err(io.format === 'plain' ? text : JSON.stringify({ message: text }))
  const notify = takeNotifier(report)
  const layout = readLayout(dir)
  assertNotRootToStart(dir)
  // launchd has no journal, and sends the output to this file.
  new BoundedLog(dir, 'service').options = new Options(layout.options)
  const onWaiting = (why: string): void => {
    report(`waiting up to ${waitSeconds} s: ${why}`)
    void notify(`STATUS=waiting: ${why}`)
  }
  await awaitAddressesAndDisks(dir, layout, { waitMs: waitSeconds * 1000, signal, onWaiting })
  // Readiness does not depend on a quorum, which may need machines that boot later.
  const onReady = (cluster: Cluster): Promise<void> => {
    report(readyText(cluster))
    return notify('READY=1', `STATUS=${readyText(cluster)}`)
  }
  if (server) {
    await (await import('../server/run.ts')).serveFolder(parseServerArguments(server.argv), globals, io, onReady)
    return
  }
  const dashboard = existsSync(paths.dashboard(dir))
  // Even if no data can be served, the monitors must run to report that, and to accept a repair.
  await using cluster = await Cluster.start({
    startsWithoutData: true,
    dir,
    mode: 'processes',
    dashboard,
    onWarning: report,
    signal,
    timeoutMs: START_SECONDS * 1000,
  })
  markSupervised(dir)
  for (const note of cluster.notes) report(`note: ${note}`)
  await onReady(cluster)
  await supervise(cluster, dashboard, signal, report)
  report('stopping')
  await notify('STOPPING=1')
}

/** The usual advice for a missing cluster is 'sepiola up', which would not create a server. */
function assertServerExists(dir: string, folder: string): void {
  try {
    readLayout(dir)
  } catch (cause) {
    if (!isExpected(cause, 'ENOENT')) throw cause
    const advice = `check that its disk is mounted, or run 'sepiola server ${commandWord(folder)}' once to create it`
    throw new SepiolaError('ENOENT', `no server in ${folder}: ${advice}`, { cause })
  }
}

export async function runService(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const given = parseServiceArguments(argv, globals)
  if (given.server && given.verb !== 'uninstall') assertServerExists(given.dir, given.server.folder)
  if (given.verb === 'install') installService(given, io)
  else if (given.verb === 'print') printService(given, io)
  else if (given.verb === 'uninstall') uninstallService(given, io)
  else {
    await serve(given, globals, io).catch((error: Error) => {
      // A service that is stopped during its start has not failed.
      if (!io.signal.aborted) throw error
    })
  }
  return 0
}
