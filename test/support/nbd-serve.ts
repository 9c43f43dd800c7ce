// Runs `sepiola rbd serve` as a separate process, and creates images for it to serve.
import type { ChildProcess } from 'node:child_process'
import { Rados } from '../../src/librados/mod.ts'
import { type CreateOptions, createImage } from '../../src/rbd/mod.ts'
import type { CephHost } from './ceph-host.ts'
import { exited, program, spawn, type UpCluster } from './program.ts'

export const MIB = 1 << 20

interface ServeInfo {
  readonly listen: string[]
  readonly exports: { name: string; size: number; read_only: boolean; uris: string[] }[]
}

export class ServeProcess {
  readonly child: ChildProcess
  readonly served: ServeInfo
  #stderr = ''

  private constructor(child: ChildProcess, served: ServeInfo) {
    this.child = child
    this.served = served
    child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr += String(chunk)
    })
  }

  /** Resolves when the server listens. @throws Error with its stderr if it exits instead. */
  static start(cluster: UpCluster | CephHost, args: readonly string[]): Promise<ServeProcess> {
    const flags = 'flags' in cluster ? cluster.flags : ['--dir', cluster.dir]
    const child = spawn(process.execPath, [program, 'rbd', 'serve', ...flags, '--format', 'json', ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    cluster.endWith(child)
    return new Promise((resolve, reject) => {
      let out = ''
      let err = ''
      child.stderr.on('data', (chunk: Buffer) => {
        err += String(chunk)
      })
      child.stdout.on('data', (chunk: Buffer) => {
        out += String(chunk)
        if (out.includes('\n')) resolve(new ServeProcess(child, JSON.parse(out) as ServeInfo))
      })
      child.once('exit', (code) => reject(new Error(`rbd serve exited with ${code}: ${err}`)))
    })
  }

  get stderr(): string {
    return this.#stderr
  }
  /** nbd://127.0.0.1:PORT/NAME */
  uri(name: string): string {
    return `nbd://${this.served.listen[0]}/${name}`
  }

  /** Stops the server with a signal. @returns the exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.child.kill(signal)
    return exited(this.child)
  }
}

/** Creates the pool rbd if it does not exist, and images in it. `images` maps names to sizes in bytes. */
export async function createImages(
  cluster: UpCluster,
  images: Readonly<Record<string, number>>,
  options: CreateOptions = {},
): Promise<void> {
  const rados = await Rados.connect({ dir: cluster.dir })
  try {
    if (!rados.listPools().some(({ name }) => name === 'rbd')) await rados.createPool('rbd')
    const io = await rados.openPool('rbd')
    for (const [name, size] of Object.entries(images)) await createImage(io, name, size, options)
  } finally {
    await rados.close()
  }
}

/** Kills and restarts one OSD after another until `work` is done, then waits for HEALTH_OK. */
export async function underOsdKills<T>(cluster: UpCluster, work: () => Promise<T>): Promise<T> {
  let done = false
  const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))
  const kills = (async () => {
    for (let i = 1; ; i++) {
      await cluster.ok('cluster', 'kill', `osd.${i % 3}`)
      await pause(1000)
      await cluster.ok('cluster', 'start', `osd.${i % 3}`)
      await cluster.waitForHealthOk()
      if (done) return
    }
  })()
  try {
    return await work()
  } finally {
    done = true
    await kills
  }
}
