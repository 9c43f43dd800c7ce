// Declares a `cluster` command, which acts on the daemons of a data directory.
import { resolve } from 'node:path'
import { assertNotInUseElsewhere, assertStatesKnown, lockFaults } from '../../../cluster/internal.ts'
import { daemonsOf, hasCluster, parseDaemonId, type Runner, readLayout } from '../../../cluster/mod.ts'
import { directoryRunner } from '../../../cluster/server/remote.ts'
import { SepiolaError } from '../../base/mod.ts'
import { paths } from '../../datadir/layout.ts'
import { connector } from '../common/connect.ts'
import { type Command, type CommandLine, command, type Declaration, type Flags, type NoFlags, type Session } from '../common/declaration.ts'
import type { Globals } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { assertNotRootFor } from '../common/owner.ts'

export const ID = 'a daemon name, such as mon.a, osd.0, mds.a or rgw.a'

export interface ClusterSession extends Session {
  /** The absolute path of the data directory. */
  readonly dir: string
  /** Returns what controls the daemons. */
  runner(): Runner
  /** Connects as the global flags say. These commands change keys and monitors, so it never reaches a Ceph cluster. */
  ownConnector(): ReturnType<typeof connector>
}
export type ClusterCall<F extends Flags = NoFlags> = CommandLine<F> & ClusterSession

interface ClusterDeclaration<F extends Flags> extends Declaration<F, NoFlags, ClusterSession, void> {
  /** What the command does to the daemons, if it writes no files. Root may then run it in the directory of another user. */
  readonly only?: 'lists' | 'signals'
  /** The command changes the stored faults or cuts, so it waits for other such commands. */
  readonly changesFaults?: boolean
}

export const clusterCommand = <const F extends Flags = NoFlags>({ run, only, changesFaults, ...syntax }: ClusterDeclaration<F>): Command =>
  command<F>({
    prefix: 'sepiola cluster',
    ...syntax,
    async run(call) {
      const { globals, io } = call
      const dir = resolve(globals.dir)
      const isLocal = !io.runner && hasCluster(dir)
      if (isLocal) {
        await (only === 'lists' ? assertStatesKnown : assertNotInUseElsewhere)(dir, readLayout(dir))
        if (!only) assertNotRootFor(paths.layout(dir))
      }
      let unused = connectionFlags(globals)
      const ownConnector = (): ReturnType<typeof connector> => {
        unused = []
        return connector({ ...globals, protocol: 'sepiola' }, io.signal)
      }
      const lock = isLocal && changesFaults ? await lockFaults(dir, io.signal) : undefined
      try {
        await run({ ...call, dir, runner: () => io.runner ?? directoryRunner(dir), ownConnector })
      } finally {
        await lock?.release()
        if (unused.length > 0) io.err(`warning: ${unused.join(', ')} had no effect: the command acts through the data directory ${dir}`)
      }
      return 0
    },
  })

/** Returns the given flags that choose a cluster or a user. */
const connectionFlags = ({ mon, isMonFromConf, keyring, name, tlsCa }: Globals): string[] => [
  ...(mon === undefined || isMonFromConf ? [] : ['--mon']),
  ...(name === 'client.admin' ? [] : ['--name']),
  ...(keyring === undefined ? [] : ['--keyring']),
  ...(tlsCa === undefined ? [] : ['--tls-ca']),
]

/** Rethrows an error, as wrong usage if an argument was invalid. */
export function asUsage(error: unknown): never {
  throw error instanceof SepiolaError && error.code === 'EINVAL' ? new UsageError(error.message) : error
}

/** Returns the name of a daemon of the cluster. @throws UsageError; SepiolaError ENOENT. */
export function knownDaemon(dir: string, text = ''): string {
  let name: string
  try {
    name = parseDaemonId(text).name
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
  const all = daemonsOf(readLayout(dir)).map((d) => d.name)
  if (!all.includes(name)) throw new SepiolaError('ENOENT', `daemon ${name} does not exist; this cluster has ${all.join(', ')}`)
  return name
}
