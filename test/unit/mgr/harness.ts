// A simulated cluster with a file system and an RBD pool, for tests of the manager. Time passes only while a test waits for something.
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { errorCodeOf, fromUtf8, SepiolaError } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import type { LogSink } from '../../../src/env/sim/mod.ts'
import { type IoCtx, Rados } from '../../../src/librados/mod.ts'

const WAIT_MS_MAX = 600_000

export class ManagedCluster {
  readonly cluster: SimCluster
  /** The fields of each warning that a daemon has logged. */
  readonly warnings: object[] = []
  rados!: Rados
  io!: IoCtx
  fs!: FileSystem

  constructor(mons: number) {
    const options = { osd_pool_default_size: 1, osd_pool_default_pg_num: 2 }
    const log: LogSink = (_at, _process, level, _message, fields) => void (level === 'warn' && this.warnings.push(fields))
    this.cluster = new SimCluster({ seed: 1, mons, osds: 1, mdss: 1, store: 'memory', commitMs: 1, options, log })
  }

  /** Runs the body as a client of a new cluster. */
  static async run(body: (cluster: ManagedCluster) => Promise<void>, mons = 1): Promise<void> {
    const self = new ManagedCluster(mons)
    const { cluster } = self
    await cluster.mkfs()
    cluster.startAll()
    await cluster.world.run(
      self.#prepare().then(() => body(self)),
      WAIT_MS_MAX,
    )
    if (cluster.violations.length > 0) throw new Error(JSON.stringify(cluster.violations))
  }

  async #prepare(): Promise<void> {
    this.rados = await this.cluster.connect('client.test')
    await this.ok('fs volume create', { name: 'cephfs' })
    await this.rados.createPool('rbd', { application: 'rbd' })
    this.io = await this.rados.openPool('rbd')
    this.fs = await FileSystem.mount(this.rados, { umask: 0 })
  }

  /** Commands for subvolumes are sent to the file system `cephfs`. */
  async send(prefix: string, args: object = {}, rados = this.rados): Promise<{ rc: number; outs: string; out: string }> {
    const volume = /^fs (subvolume|clone|volume info)/.test(prefix) && { vol_name: 'cephfs' }
    const { rc, outs, out } = await rados.monCommand({ prefix, ...volume, ...args }, undefined, { timeoutMs: 0 })
    return { rc, outs, out: fromUtf8(out) }
  }
  async ok(prefix: string, args: object = {}, rados = this.rados): Promise<string> {
    const { rc, outs, out } = await this.send(prefix, args, rados)
    if (rc < 0) throw new SepiolaError(errorCodeOf(rc), outs)
    return out
  }
  // biome-ignore lint/suspicious/noExplicitAny: the tests compare the output with literals
  async json(prefix: string, args: object = {}, rados = this.rados): Promise<any> {
    return JSON.parse(await this.ok(prefix, { format: 'json', ...args }, rados))
  }

  async connectAs(id: string, caps?: Readonly<Record<string, string>>): Promise<Rados> {
    const name = `client.${id}`
    const key = await this.ok('auth get-or-create-key', { entity: name, caps: Object.entries(caps ?? {}).flat() })
    return Rados.connect({ monHosts: this.cluster.monHosts, name, key }, { env: this.cluster.world.process(name) })
  }

  sleep(ms: number): Promise<void> {
    return this.cluster.world.sleep(ms)
  }
  async until(isDone: () => Promise<unknown>): Promise<void> {
    while (!(await isDone())) await this.sleep(100)
  }
  async subvolume(name: string, args: { group_name?: string; [name: string]: unknown } = {}): Promise<string> {
    await this.ok('fs subvolume create', { sub_name: name, ...args })
    return this.ok('fs subvolume getpath', { sub_name: name, group_name: args.group_name })
  }
  /** Waits for a clone to finish, and returns its status. */
  async finished(name: string, group?: string): Promise<{ state: string }> {
    const status = async () => (await this.json('fs clone status', { clone_name: name, group_name: group })).status
    await this.until(async () => !['pending', 'in-progress'].includes((await status()).state))
    return status()
  }
  purged(): Promise<void> {
    return this.until(async () => (await this.json('fs volume info')).pending_subvolume_deletions === 0)
  }
}
