// The sides of a comparison. Only one side is loaded at a time. The daemons of another cluster are paused with SIGSTOP if their pids are
// known, and a cluster is healthy again before it is measured.
import { run, type S3Keys } from '../../support/program.ts'
import { sleep } from '../cpu.ts'

const WHOLE_WAIT_MS_MAX = 90_000
/** A scrub of a benchmark's few objects costs nothing; a PG that is laggy does. */
const WHOLE = /^active\+clean(\+scrubbing(\+deep)?)?$/

export type PeerName = 'ceph' | 'minio' | 'garage' | 'seaweedfs'
/** 'sepiola' for the checkout, the commit of a release, a peer, or a name from `--side`. */
export type SideName = string

export const PEERS: readonly PeerName[] = ['ceph', 'minio', 'garage', 'seaweedfs']
const TITLES = ['Sepiola', 'Ceph', 'MinIO', 'Garage', 'SeaweedFS']

export const titleOf = (name: SideName): string => TITLES.find((title) => title.toLowerCase() === name) ?? name
export const isPeer = (name: SideName): boolean => PEERS.some((peer) => peer === name)
export const isRelease = (name: SideName): boolean => /^[0-9a-f]{7,40}$/.test(name)
export const isSepiola = (name: SideName): boolean => name === 'sepiola' || isRelease(name)

/** What the user adds to the command that starts Sepiola. */
export interface SepiolaExtras {
  readonly args: readonly string[]
  readonly env: Readonly<Record<string, string>>
}

/** How a new single server differs from the default. */
export interface Setup {
  /** Its certificate is in ~/.minio/certs. */
  readonly hasTls?: boolean
  /** A build of Sepiola logs each garbage collection. */
  readonly logsCollections?: boolean
}

/** A product that can be started, and is then a side. */
export interface Contender<S extends Server> {
  readonly name: SideName
  /** It was started by the user, so its start is not measured. */
  readonly isRunning?: boolean
  /** It is started once, and not in each round. */
  readonly isSlowToStart?: boolean
  /** Starts it with no data, and returns when it has stored an S3 object. `stopAll` stops it too. */
  start(setup?: Setup): Promise<S>
  /** Does the setup that only the benchmark needs. @returns a sentence about the side, for the report. */
  prepare(side: S): Promise<string>
}

/** A side as far as S3 needs it. */
export interface Server {
  readonly name: SideName
  /** Daemon -> pid; empty where they are not known. */
  readonly pids: ReadonlyMap<string, number>
  /** The processes whose trees hold its memory. Default: `pids`. */
  readonly roots?: readonly number[]
  readonly s3: S3Keys | undefined
  /** Resolves when it is whole: all PGs are active and clean. */
  resume(): Promise<void>
  pause(): Promise<void>
  /** As it was found. */
  end(): Promise<void>
}

/** A side that has Ceph's tools and all its interfaces. */
export interface Side extends Server {
  /** The folder of its libraries, if it is a build of Sepiola. */
  readonly dist?: string
  /** Where clients find it: our cluster's directory, Ceph's ceph.conf. */
  readonly at: string
  /** For Ceph's own programs. */
  readonly cephConf: string
  readonly hasFileSystem: boolean
  /** The command line, up to the subcommand: `ceph`, `rados` and `rbd` take the same arguments on both sides. */
  command(tool: 'ceph' | 'rados' | 'rbd'): readonly string[]
}
export const isCeph = (server: Server): server is Side => server.name === 'ceph'

/** The same side, driven by Ceph's own programs. */
export const byCephPrograms = (side: Side): Side => ({ ...side, command: (name) => [name, '-c', side.cephConf] })

/** Runs a tool of a side to its end. @returns what it printed. @throws when it failed. */
export async function tool(side: Side, name: 'ceph' | 'rados' | 'rbd', ...args: string[]): Promise<string> {
  const [command, ...first] = side.command(name) as [string, ...string[]]
  const { code, stdout, stderr } = await run(command, [...first, ...args], { timeoutMs: 300_000 })
  if (code !== 0) throw new Error(`${side.name}: ${name} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
  return stdout
}

export async function waitUntilWhole(side: Side, whole = WHOLE): Promise<void> {
  let last = ''
  for (const began = performance.now(); performance.now() - began < WHOLE_WAIT_MS_MAX; await sleep(200)) {
    last = await tool(side, 'ceph', 'status', '--format', 'json').catch(String)
    if (!last.trimStart().startsWith('{')) continue
    const { osdmap, pgmap } = JSON.parse(last) as {
      osdmap: { num_osds: number; num_up_osds: number }
      pgmap: { pgs_by_state: { state_name: string }[] }
    }
    if (osdmap.num_up_osds === osdmap.num_osds && pgmap.pgs_by_state.every(({ state_name }) => whole.test(state_name))) return
  }
  throw new Error(`${side.name} is not whole within ${WHOLE_WAIT_MS_MAX} ms: ${last}`)
}
