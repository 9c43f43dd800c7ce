// What a soak run tests: a server or the default cluster, and how each is killed. A kill resets a process's memory and descriptors, and would
// hide a leak. The processes that are measured are therefore killed only early in the run.
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SimRandom } from '../../../src/env/sim/random.ts'
import { type S3Keys, sepiolaOk, UpCluster } from '../../support/program.ts'
import { ROOT_KEY, runServer } from '../../support/server.ts'

export interface Subject extends AsyncDisposable {
  /** The data directory. */
  readonly dir: string
  readonly osds: number
  readonly hasFileSystem: boolean
  s3(): S3Keys
  /** Returns the processes that live from the middle of the run to its end. */
  measuredProcesses(): Promise<ReadonlyMap<string, number>>
  /** Kills something and starts it again. @returns its name. */
  kill(isEarly: boolean, random: SimRandom): Promise<string>
}

const DOWN_MS = [0, 5000] as const

async function restartDaemon(dir: string, name: string, random: SimRandom): Promise<string> {
  await sepiolaOk(['cluster', 'kill', name, '--signal', 'KILL', '--dir', dir])
  await sleep(random.between(DOWN_MS))
  await sepiolaOk(['cluster', 'start', name, '--dir', dir])
  return name
}

/** Late in the run, only the OSD inside the server's process is killed. */
async function startServer(folder: string): Promise<Subject> {
  const start = () => runServer(join(folder, 'data'), {}, '--console-address', '127.0.0.1:0')
  const dir = join(folder, 'data', '.sepiola')
  let server = await start()
  return {
    dir,
    osds: 1,
    hasFileSystem: false,
    s3: () => ({ ...ROOT_KEY, endpoint: server.API, region: 'us-east-1' }),
    measuredProcesses: async () => new Map([['server', server.pid]]),
    async kill(isEarly, random) {
      if (!isEarly) return restartDaemon(dir, 'osd.0', random)
      await server.stop('SIGKILL')
      server = await start()
      return 'the server'
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() as Promise<void>,
  }
}

/** Late in the run, only one monitor and one OSD are killed. */
async function startCluster(): Promise<Subject> {
  const cluster = await UpCluster.start()
  const names = (await cluster.daemons()).map(({ id }) => id)
  const victims = ['mon.a', 'osd.2']
  return {
    dir: cluster.dir,
    osds: 3,
    hasFileSystem: true,
    s3: () => cluster.s3,
    measuredProcesses: async () =>
      new Map((await cluster.daemons()).flatMap(({ id, pid }) => (pid === null || victims.includes(id) ? [] : [[id, pid] as const]))),
    kill: (isEarly, random) => restartDaemon(cluster.dir, random.pick(isEarly ? names : victims), random),
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

export const SUBJECTS = { server: startServer, cluster: startCluster }
