// Runs a real cluster under load while record.c records the file operations of its processes, and then kills it.
import { execFileSync, fork } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { processRunner, readLayout } from '../../cluster/mod.ts'
import { SERVER_FOLDER } from '../../src/datadir/server-folder.ts'
import { Rados } from '../../src/librados/mod.ts'
import { loansOf } from '../support/local-osds.ts'
import { exited, hasProgram, sepiolaOk } from '../support/program.ts'
import { type AcknowledgedChange, readAcknowledged } from './acknowledged.ts'
import { type ApiName, isLarge } from './content.ts'
import type { FailedSync } from './failed-syncs.ts'
import { FailingServer } from './failing-server.ts'
import { type Note, readJournals } from './journal.ts'
import type { Moment } from './moments.ts'
import { shrinkPools } from './pools.ts'
import { serve } from './server.ts'

export interface RecordingOptions {
  /** The number of monitors of a cluster, or `sepiola server`. */
  readonly mons: number | 'server'
  readonly seconds: number
  readonly apis: readonly ApiName[]
  /** What a sync takes, beside what it takes here. */
  readonly syncMs: number
  /** For a server: another build than the current one. */
  readonly program?: string | undefined
  /** For a server: the sync that fails. The load then lasts as long as that takes, instead of `seconds`. */
  readonly failure?: FailedSync | undefined
}
export interface Recording extends RecordingOptions {
  readonly folder: string
  /** Where the cluster was, and the ports that it will need again. */
  readonly root: string
  readonly ports: readonly number[]
  /** The bytes that osd.0 had staged when every interface had its first acknowledgement. */
  readonly stagedBytes: number
  /** The moments that the recording has prepared for cuts. */
  readonly moments: readonly Moment[]
  readonly notes: readonly Note[]
  readonly acknowledged: readonly AcknowledgedChange[]
}

export const canRecord = async (): Promise<boolean> => process.platform === 'linux' && (await hasProgram('cc'))

const ROOM_BYTES = 4 * 2 ** 30
/** In memory if there is space, because each cut writes and reads a whole cluster. Large data needs a disk: tmpfs has no direct I/O. */
export function makeWorkFolder(apis: readonly ApiName[], parent?: string): string {
  const memory = '/dev/shm'
  const hasSpace = (): boolean => {
    const { bavail, bsize } = statfsSync(memory)
    return bavail * bsize > ROOM_BYTES
  }
  return mkdtempSync(join(parent ?? (!apis.some(isLarge) && existsSync(memory) && hasSpace() ? memory : tmpdir()), 'powercut-'))
}

const RESTARTED = ['osd.1', 'mon.a']
const OPTIONS = {
  // A client that is gone should not hold up each restart for longer than it must.
  mds_reconnect_timeout_ms: 200,
  // No daemon should be marked down just because the machine is busy with other work.
  mon_lease_ms: 4000,
  osd_heartbeat_grace_ms: 20_000,
}
const UP = [
  '--osds',
  '3',
  '--port-base',
  '0',
  '--s3-port',
  '0',
  ...Object.entries(OPTIONS).flatMap(([name, value]) => ['--option', `${name}=${value}`]),
]

/** Returns the data directory in a folder that holds a cluster or a server. */
export const dataDirectoryOf = (folder: string, { mons }: RecordingOptions): string =>
  mons === 'server' ? join(folder, SERVER_FOLDER) : folder
const rootOf = (folder: string, options: RecordingOptions): string => dataDirectoryOf(join(folder, 'cluster'), options)

interface Recorded {
  /** Runs while the load does. @returns the moments that it has prepared for cuts. */
  underLoad(): Promise<Moment[]>
  kill(): Promise<unknown>
}

/** @param restarts each kills a process and starts it again, so that the opening of stores is cut as well. */
async function restartInTurn(restarts: readonly (() => Promise<unknown>)[], seconds: number): Promise<Moment[]> {
  const pauseMs = (seconds * 1000) / (restarts.length + 1)
  for (const restart of restarts) {
    await sleep(pauseMs)
    await restart()
  }
  await sleep(pauseMs)
  return []
}

async function startCluster(root: string, { mons, seconds }: RecordingOptions, env: NodeJS.ProcessEnv): Promise<Recorded> {
  await sepiolaOk(['up', '--dir', root, '--detach', '--mons', String(mons), ...UP], { env })
  const inCluster = (...command: string[]): Promise<string> => sepiolaOk(['cluster', ...command, '--dir', root], { env })
  await inCluster('kill', 'rgw.a')
  await shrinkPools(root)
  await inCluster('start', 'rgw.a')
  const restarts = RESTARTED.map((daemon) => () => inCluster('kill', daemon).then(() => inCluster('start', daemon)))
  return { underLoad: () => restartInTurn(restarts, seconds), kill: () => killAll(root) }
}

async function startServer(root: string, { program, seconds }: RecordingOptions, env: NodeJS.ProcessEnv): Promise<Recorded> {
  let server = await serve(root, { env, program })
  const kill = (): Promise<unknown> => server.stop('SIGKILL')
  const restart = async (): Promise<void> => {
    await kill()
    server = await serve(root, { env, program, port: new URL(server.s3.endpoint).port })
  }
  return { underLoad: () => restartInTurn([restart], seconds), kill }
}

async function start(folder: string, root: string, options: RecordingOptions): Promise<Recorded> {
  const { mons, program, failure, apis, syncMs } = options
  const env = prepareRecorder(folder, root, syncMs)
  if (!failure) return mons === 'server' ? startServer(root, options, env) : startCluster(root, options, env)
  // A failed sync forgets only what is in the page cache.
  const server = new FailingServer({ root, program, failure, env: { ...env, SEPIOLA_DIRECT_IO: '' } })
  await server.start()
  return { underLoad: () => server.fail(inside(folder).acknowledged, apis), kill: () => server.kill() }
}

const inside = (folder: string) => ({
  journals: join(folder, 'journals'),
  library: join(folder, 'record.so'),
  acknowledged: join(folder, 'acknowledged'),
  options: join(folder, 'options.json'),
})

/** Builds the recorder. @returns the variables with which a process records its changes below `root`. */
export function prepareRecorder(folder: string, root: string, syncMs: number) {
  const { journals, library } = inside(folder)
  for (const made of [root, journals]) mkdirSync(made, { recursive: true })
  execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'record.c'), '-ldl', '-lpthread'])
  return {
    LD_PRELOAD: library,
    POWERCUT_ROOT: root,
    POWERCUT_JOURNALS: journals,
    POWERCUT_FAILURE: join(folder, 'failure'),
    POWERCUT_SYNC_US: String(Math.round(syncMs * 1000)),
    UV_USE_IO_URING: '0',
    // Recording slows a disk so much that no data would arrive fast enough to count as a stream.
    SEPIOLA_DIRECT_IO: 'always',
  }
}

/** In an empty folder. */
export async function record(folder: string, options: RecordingOptions): Promise<Recording> {
  const { acknowledged, options: saved } = inside(folder)
  const root = rootOf(folder, options)
  const { underLoad, kill } = await start(folder, root, options)
  const load = fork(join(import.meta.dirname, 'load.ts'), [root, acknowledged, options.apis.join(',')])
  let stagedBytes: number
  let moments: Moment[]
  try {
    await new Promise((resolve, reject) => {
      load.once('message', resolve)
      load.once('exit', () => reject(new Error('the load could not begin')))
    })
    stagedBytes = await stagedBytesOf(root)
    moments = await underLoad()
  } finally {
    load.kill('SIGKILL')
    await exited(load)
    await kill()
  }
  const { mons, osds, mdss, rgws } = readLayout(root)
  const ports = [...mons.flatMap(({ port, grpcPort }) => [port, grpcPort]), ...[...osds, ...mdss, ...rgws].map(({ port }) => port)]
  writeFileSync(saved, JSON.stringify({ ...options, ports, stagedBytes, moments }))
  rmSync(root, { recursive: true }) // the journals know it all
  return readRecording(folder)
}

async function stagedBytesOf(dir: string): Promise<number> {
  await using rados = await Rados.connect({ dir })
  return (await loansOf(rados)).staged_bytes
}

export const directBytesOf = ({ notes }: Recording): number => notes.reduce((sum, { isDirect, length }) => sum + (isDirect ? length : 0), 0)

export function readRecording(folder: string): Recording {
  const { journals, acknowledged, options } = inside(folder)
  const recorded = JSON.parse(readFileSync(options, 'utf8')) as RecordingOptions & Pick<Recording, 'ports' | 'stagedBytes' | 'moments'>
  return {
    ...recorded,
    folder,
    root: rootOf(folder, recorded),
    notes: readJournals(journals),
    acknowledged: readAcknowledged(acknowledged),
  }
}

async function killAll(root: string): Promise<void> {
  const layout = readLayout(root)
  const runner = processRunner(root, () => layout)
  const alive = runner.states().filter(({ pid }) => pid !== undefined)
  await Promise.all(alive.map(({ name }) => runner.kill(name)))
}
