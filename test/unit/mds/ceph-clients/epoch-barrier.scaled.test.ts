// A write that one of Ceph's clients has cancelled on a full pool must not take effect after the file's next user has acted on it.
// The write, and the map that marks the pool as full, reach each process at a random time.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8 } from '../../../../src/base/mod.ts'
import { CapBit, CLIENT_CAP_RELEASE } from '../../../../src/ceph/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { absent, type Rados } from '../../../../src/librados/mod.ts'
import { PoolFlag } from '../../../../src/maps/mod.ts'
import { cephKeyOf } from '../../../../src/msg/mod.ts'
import { CephRados } from '../../../sim/ceph-client/rados.ts'
import { firstObject } from '../../../sim/cephfs-client/caps.ts'
import { CephFiles } from '../../../sim/cephfs-client/client.ts'
import type { CachedInode } from '../../../sim/cephfs-client/inode.ts'
import { seedsFor } from '../../../support/seeds.ts'

const ROOT = 1
const POOL = 'cephfs.cephfs.data'
const DELAY_MS_MAX = 3000
/** How the writer gives up its caps. */
const HANDOVERS = ['update', 'release', 'absurd epoch', 'failover'] as const
const NEXT_USERS = ["Ceph's reader", 'native reader', 'truncation', 'removal'] as const
type Handover = (typeof HANDOVERS)[number]
type NextUser = (typeof NEXT_USERS)[number]

class Scenario {
  readonly cluster: SimCluster
  readonly #cuts = new Set<string>()
  #admin!: Rados
  #native!: FileSystem
  #writer!: CephFiles
  #reader!: CephFiles

  constructor(seed: number) {
    const options = { osd_pool_default_size: 1, osd_pool_default_pg_num: 1 }
    this.cluster = new SimCluster({ seed, mons: 1, osds: 1, mdss: 1, store: 'memory', commitMs: 1, options })
  }
  async mount(): Promise<void> {
    this.#admin = await this.cluster.connect('client.admin')
    await this.#admin.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
    await this.#admin.waitForLatestOsdMap()
    this.#native = await FileSystem.mount(await this.cluster.connect('client.native'))
    await this.#native.writeFile('/ballast', 'more than the quota')
    await this.#until(async () => (await this.#admin.stats()).pools.some(({ name, objects }) => name === POOL && objects > 0))
    this.#writer = await this.#mountCeph('client.writer')
    this.#reader = await this.#mountCeph('client.reader')
  }

  /** Returns the content of the file's object when the next user had acted, and after everything has arrived. */
  async play(handover: Handover, next: NextUser): Promise<[seen: string, last: string]> {
    const name = `${handover}, ${next}`
    const writer = this.#writer
    await this.#native.writeFile(`/${name}`, 'old')
    const inode = (await writer.lookup(ROOT, name)) as CachedInode
    await writer.open(inode, true)
    while (!writer.caps.holds(inode, CapBit.fileWr)) await writer.caps.until(() => writer.caps.holds(inode, CapBit.fileWr))
    const io = await writer.caps.dataOf(inode)
    const oid = firstObject(inode.ino)
    await io.read(oid)
    if (handover === 'failover') await this.#failOver()
    this.#cut('client.writer>osd.0', 'mon.a>osd.0', 'mon.a>mds.a', 'mon.a>client.native', 'mon.a>client.reader')
    const write = expect(io.operate(oid, (op) => op.write(Buffer.from('new'), 0))).rejects.toMatchObject({ code: 'ENOSPC' })
    await this.#setFull(true)
    await this.#cancel(inode, handover)
    await write
    const healing = [...this.#cuts].map((link) => this.#later().then(() => this.#heal(link)))
    const emptying = this.#later().then(() => this.#setFull(false))
    const seen = await this.#act(next, name, oid)
    await Promise.all([...healing, emptying])
    await this.cluster.world.sleep(1000)
    return [seen, await this.#contentOf(oid)]
  }

  async #mountCeph(process: string): Promise<CephFiles> {
    const { world, adminSecret, monEndpoints: monitors } = this.cluster
    const settings = { id: 'admin', key: cephKeyOf(adminSecret), monitors, secure: false, usesFiles: true, speedup: 1, count() {} }
    const files = new CephFiles(await new CephRados(world.process(process), settings).connect())
    await files.caps.until(() => files.caps.session.hasLease)
    return files
  }
  /** Leaves the new MDS waiting for the writer's reconnect. */
  async #failOver(): Promise<void> {
    this.#cut('mon.a>client.writer')
    this.cluster.kill('mds.a')
    this.cluster.start('mds.a')
    await this.#until(async () => fromUtf8((await this.#admin.monCommand({ prefix: 'mds stat' })).out).includes('up:reconnect'))
    await this.cluster.world.sleep(500)
  }
  async #cancel(inode: CachedInode, handover: Handover): Promise<void> {
    const { caps, rados } = this.#writer
    const { epoch } = this.#admin.osdMap
    if (handover !== 'failover') await rados.objecter.waitForMap(epoch)
    rados.objecter.cancelWrites()
    if (handover === 'update') {
      caps.osdBarrier = epoch
      inode.readers = inode.writers = inode.holds = 0
      return caps.report(inode)
    }
    caps.inodes.delete(inode.ino)
    if (handover === 'failover') this.#heal('mon.a>client.writer')
    else caps.session.send(CLIENT_CAP_RELEASE, 0, { caps: [inode], osdBarrier: handover === 'release' ? epoch : 2 ** 31 + epoch })
  }
  async #act(next: NextUser, name: string, oid: string): Promise<string> {
    if (next === 'native reader') return this.#native.readFile(`/${name}`, 'utf8')
    if (next === "Ceph's reader") {
      const inode = (await this.#reader.lookup(ROOT, name)) as CachedInode
      await this.#reader.open(inode, false)
      return String(await this.#reader.read(inode))
    }
    await (next === 'truncation' ? this.#native.truncate(`/${name}`, 0) : this.#native.unlink(`/${name}`))
    await this.#until(async () => (await this.#contentOf(oid)) === '')
    return ''
  }

  async #contentOf(oid: string): Promise<string> {
    return fromUtf8((await absent((await this.#admin.openPool(POOL)).read(oid))) ?? new Uint8Array())
  }
  async #setFull(isFull: boolean): Promise<void> {
    const admin = this.#admin
    await this.cluster.insist({ prefix: 'osd pool set-quota', pool: POOL, field: 'max_bytes', val: isFull ? '1' : '0' })
    await this.#until(async () => {
      await admin.waitForLatestOsdMap()
      return admin.osdMap.pools.values().some(({ flags }) => flags & PoolFlag.full) === isFull
    })
  }
  async #until(isDone: () => Promise<boolean>): Promise<void> {
    while (!(await isDone())) await this.cluster.world.sleep(250)
  }
  #later(): Promise<void> {
    return this.cluster.world.sleep(this.#writer.rados.context.env.random.below(DELAY_MS_MAX))
  }
  #cut(...links: string[]): void {
    for (const link of links) this.#cuts.add(link)
    this.cluster.world.network.cutLinks(this.#cuts)
  }
  #heal(link: string): void {
    this.#cuts.delete(link)
    this.#cut()
  }
}

const seeds = seedsFor({ short: 1, long: 3, campaign: 25 })

test.for(seeds.flatMap((seed) => HANDOVERS.map((handover) => ({ handover, seed }))))(
  'a cancelled write does not follow the next user of the file: $handover, seed $seed',
  async ({ handover, seed }) => {
    const scenario = new Scenario(seed * HANDOVERS.length + HANDOVERS.indexOf(handover))
    const { cluster } = scenario
    await cluster.mkfs()
    cluster.startAll()
    await cluster.world.run(scenario.mount(), 60_000)
    for (const next of NEXT_USERS) {
      const [seen, last] = (await cluster.world.run(scenario.play(handover, next), 60_000)) as [string, string]
      expect.soft(last, next).toBe(seen)
    }
    expect(cluster.violations).toEqual([])
  },
)
