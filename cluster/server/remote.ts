// Controls the daemons of a data directory from another process: through its server if one is running (commands.ts), otherwise by signals.
import { ask } from '../../src/base/commands/ask.ts'
import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState } from '../../src/datadir/daemon-state.ts'
import { readLayout } from '../../src/datadir/layout.ts'
import { controlUrlOf } from '../../src/datadir/owner-process.ts'
import { portsOf } from '../config/ports.ts'
import { callControl } from '../control.ts'
import { processRunner } from '../daemons/process-runner.ts'
import { type Runner, sharedPid } from '../daemons/runner.ts'
import { openSession, ownCaller } from '../machines/session.ts'
import type { OpenRequest } from './open.ts'

const QUORUM_MS = 30_000

/** Returns undefined if no server runs in the directory. */
function callServer(dir: string, command: 'start' | 'stop' | 'kill' | 'open', ...args: unknown[]): Promise<void> | undefined {
  const url = controlUrlOf(dir)
  return url === undefined ? undefined : callControl(`${url}/${command}`, args, `the server in ${dir}`)
}

export function directoryRunner(dir: string): Runner {
  const processes = processRunner(dir, () => readLayout(dir))
  const stopProcess = async (name: string): Promise<void> => {
    const pid = sharedPid(processes.states())
    if (pid !== undefined && pid === daemonState(dir, name).pid)
      throw new SepiolaError('EOPNOTSUPP', `cannot stop ${name} alone: it runs inside another program (pid ${pid}). Stop it from there`)
    await processes.stop(name)
  }
  return {
    ...processes,
    start: (name, signal) => callServer(dir, 'start', name) ?? processes.start(name, signal),
    stop: (name) => callServer(dir, 'stop', name) ?? stopProcess(name),
    kill: (name, signal) => callServer(dir, 'kill', name, signal) ?? processes.kill(name, signal),
  }
}

/** Opens the directory's server to other machines. @returns its new layout, the ports that they need, and a token for them. */
export async function requestOpen(dir: string, request: OpenRequest, signal: AbortSignal) {
  const opening = callServer(dir, 'open', request)
  if (!opening) throw new SepiolaError('ESHUTDOWN', `no server is running in ${dir}: start 'sepiola server' or 'sepiola up' with --host`)
  await opening
  const layout = readLayout(dir)
  await using session = await openSession(layout.monHosts, ownCaller(dir, layout), QUORUM_MS, signal)
  const { token, expires } = await ask(session.command, { prefix: 'machine token create' })
  return { layout, ports: portsOf({ ...layout, rgws: [] }), join: { token, expires } }
}
