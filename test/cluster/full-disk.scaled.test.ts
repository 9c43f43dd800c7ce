// Real daemons on small real file systems that fill up: writes get ENOSPC, no daemon exits, health reports it, deleting works, and the freed space
// is usable again.
import { randomBytes } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { SimRandom } from '../../src/env/sim/mod.ts'
import type { IoCtx } from '../../src/librados/mod.ts'
import { FileSystem, Image, Rados, RBD } from '../support/shipped.ts'
import { atLeast, sized } from '../support/size.ts'
import { type DiskKind, SmallDisk, whyNoDisk } from '../support/small-disk.ts'

const MIB = 1 << 20
const whyNot = { tmpfs: await whyNoDisk('tmpfs'), ext4: await whyNoDisk('ext4') }
const isNoSpace = (error: unknown): boolean => (error as { code?: string }).code === 'ENOSPC'

class DiskCluster {
  readonly #disk: SmallDisk
  constructor(disk: SmallDisk) {
    this.#disk = disk
  }
  async run<T>(...args: string[]): Promise<T> {
    const { code, stdout, stderr } = await this.#disk.sepiola([...args, '--dir', this.#disk.inside('cluster'), '--format', 'json'])
    if (code !== 0) throw new Error(`sepiola ${args.join(' ')} failed with ${code}: ${stderr}`)
    return JSON.parse(stdout || 'null') as T
  }
  up(...args: string[]): Promise<{ s3: { endpoint: string } }> {
    const ports = args.length > 0 ? ['--mons', '1', '--port-base', '0', '--s3-port', '0', '--option', 'osd_stats_interval_ms=200'] : []
    return this.run('up', '--detach', '--no-dashboard', ...ports, ...args)
  }
  connect(): Promise<Rados> {
    return Rados.connect({ dir: this.#disk.outside('cluster'), timeoutMs: 60_000 })
  }
  async processes(): Promise<string[]> {
    const daemons = await this.run<{ id: string; pid: number | null; state: string }[]>('cluster', 'ls')
    return daemons.map(({ id, pid, state }) => `${id} ${state} ${pid}`)
  }
  log(daemon: string): string {
    return readFileSync(this.#disk.outside(`cluster/log/${daemon}.log`), 'utf8')
  }
}

async function isFull(rados: Rados): Promise<boolean> {
  const { out } = await rados.monCommand({ prefix: 'health', format: 'json' })
  return 'OSD_FULL' in (JSON.parse(Buffer.from(out).toString()) as { checks: object }).checks
}
const untilFull = (rados: Rados, wanted: boolean): Promise<void> => expect.poll(() => isFull(rados)).toBe(wanted)
const fits = (write: Promise<unknown>): Promise<boolean> =>
  write.then(
    () => true,
    (error) => (isNoSpace(error) ? false : Promise.reject(error)),
  )

/** Objects of mixed sizes in one pool, each filled with one byte. */
class Objects {
  readonly #io: IoCtx
  readonly #random = new SimRandom(1, 'sizes')
  readonly #stored = new Map<string, { byte: number; bytes: number }>()
  #count = 0
  constructor(io: IoCtx) {
    this.#io = io
  }
  get bytes(): number {
    return [...this.#stored.values()].reduce((sum, { bytes }) => sum + bytes, 0)
  }
  async write(): Promise<boolean> {
    const name = `o${this.#count++}`
    const most = this.#random.pick([4096, 64 << 10, MIB, 4 * MIB])
    const object = { byte: 1 + this.#random.below(255), bytes: most - this.#random.below(most / 2) }
    const isStored = await fits(this.#io.writeFull(name, Buffer.alloc(object.bytes, object.byte)))
    if (isStored) this.#stored.set(name, object)
    return isStored
  }
  /** Eight writers write until each is refused. OSDs learn of freed space within a second or two, so refusals count only once it is all used. */
  async fill(leastBytes: number): Promise<void> {
    const writer = async (): Promise<void> => {
      while (await this.write());
    }
    const round = (): Promise<number> => Promise.all(Array.from({ length: 8 }, writer)).then(() => this.bytes)
    await expect.poll(round).toBeGreaterThan(leastBytes)
  }
  async remove(share: number): Promise<void> {
    const names = this.#random.shuffle([...this.#stored.keys()]).slice(0, Math.ceil(this.#stored.size * share))
    await Promise.all(names.map((name) => this.#io.remove(name)))
    for (const name of names) this.#stored.delete(name)
  }
  async verify(io = this.#io): Promise<void> {
    for (const [name, { byte, bytes }] of this.#stored) expect(Buffer.alloc(bytes, byte).equals(await io.read(name)), name).toBe(true)
  }
}

const CYCLES = sized({ long: 3, release: 6, campaign: 20 })

const LAYOUTS: { kind: DiskKind; osds: number; diskMib: number; usableMib: number; isReleaseOnly?: true }[] = [
  { kind: 'tmpfs', osds: 1, diskMib: 100, usableMib: 42, isReleaseOnly: true },
  { kind: 'tmpfs', osds: 3, diskMib: 260, usableMib: 32 },
  { kind: 'ext4', osds: 1, diskMib: 120, usableMib: 42 },
  { kind: 'ext4', osds: 3, diskMib: 300, usableMib: 32, isReleaseOnly: true },
]

describe.for(LAYOUTS.filter(({ isReleaseOnly }) => atLeast('release') || !isReleaseOnly))(
  '$osds OSDs on $kind',
  ({ kind, osds, diskMib, usableMib }) => {
    test('fill, delete and refill get the same space in each cycle', async ({ skip }) => {
      skip(whyNot[kind] !== undefined, whyNot[kind])
      await using disk = await SmallDisk.mount(kind, diskMib)
      const cluster = new DiskCluster(disk)
      await cluster.up('--osds', `${osds}`, '--size', `${osds}`, '--mds', '0', '--rgw', '0')
      const processes = await cluster.processes()
      await using rados = await cluster.connect()
      await rados.createPool('data', { pgNum: 8 })
      const objects = new Objects(await rados.openPool('data'))
      for (let cycle = 0; cycle < CYCLES; cycle++) {
        await objects.fill(usableMib * MIB)
        if (cycle % 10 === 0) {
          await expect.poll(async () => !(await objects.write()) && isFull(rados)).toBe(true)
          await objects.verify()
        }
        await objects.remove([0.5, 1, 0.3][cycle % 3] as number)
      }
      await objects.verify()
      await objects.remove(1)
      await untilFull(rados, false)
      expect(await cluster.processes()).toEqual(processes)
      for (let osd = 0; osd < osds; osd++) expect(cluster.log(`osd.${osd}`)).not.toContain('the OSD is restarting')
    })
  },
)

test('space that omaps took is usable again after they are removed', async ({ skip }) => {
  skip(whyNot.tmpfs !== undefined, whyNot.tmpfs)
  await using disk = await SmallDisk.mount('tmpfs', 120)
  const cluster = new DiskCluster(disk)
  await cluster.up('--osds', '1', '--size', '1', '--mds', '0', '--rgw', '0')
  const processes = await cluster.processes()
  await using rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  const io = await rados.openPool('data')
  // Random values, because LevelDB compresses.
  const quarterMib = (): [string, Buffer][] => Array.from({ length: 64 }, (_, i) => [`key${i}`, randomBytes(4096)])
  for (let cycle = 0; cycle < 3; cycle++) {
    let count = 0
    const fill = async (): Promise<number> => {
      while (await fits(io.operate(`o${count}`, (op) => op.omapSet(quarterMib())))) count++
      return count / 4
    }
    await expect.poll(fill).toBeGreaterThan(22)
    while (count > 0) await io.remove(`o${--count}`)
  }
  expect(await cluster.processes()).toEqual(processes)
})

describe.for<DiskKind>(['tmpfs', 'ext4'])('another program fills %s', (kind) => {
  test('no daemon exits, and the cluster restarts and deletes', async ({ skip }) => {
    skip(whyNot[kind] !== undefined, whyNot[kind])
    await using disk = await SmallDisk.mount(kind, 200)
    const cluster = new DiskCluster(disk)
    const { endpoint } = (await cluster.up('--osds', '1', '--mds', '1', '--s3-anonymous', 'films')).s3
    const status = async (at: string, method: string, key: string, body?: Uint8Array<ArrayBuffer>): Promise<number> => {
      const response = await fetch(`${at}/films/${key}`, { method, body: body ?? null })
      await response.arrayBuffer()
      return response.status
    }
    const data = new Uint8Array(16 * MIB).fill(7)
    {
      await using rados = await cluster.connect()
      await rados.createPool('data', { pgNum: 4 })
      const io = await rados.openPool('data')
      await RBD.create(io, 'disk', data.length)
      await using image = await Image.open(io, 'disk')
      await using fs = await FileSystem.mount(rados)
      await image.write(0, data)
      await fs.writeFile('/file', data)
      await io.writeFull('kept', data)
      expect(await status(endpoint, 'PUT', 'film', data)).toBe(200)
      const processes = await cluster.processes()

      // The OSD admits this write on its last reading of the free space, and then cannot store it.
      disk.fill()
      expect(await fits(io.writeFull('late', data))).toBe(false)
      await expect.poll(async () => !(await fits(io.append('small', data.subarray(0, MIB)))) && isFull(rados)).toBe(true)
      expect(await status(endpoint, 'PUT', 'more', data)).toBe(503)
      expect(await cluster.processes()).toEqual(processes)
    }
    await cluster.run('down')
    disk.fill()
    expect(disk.freeBytes).toBeLessThan(64 << 10)
    const restarted = (await cluster.up()).s3.endpoint
    const processes = await cluster.processes()
    await using rados = await cluster.connect()
    const io = await rados.openPool('data')
    await using fs = await FileSystem.mount(rados)
    expect(await status(restarted, 'DELETE', 'film')).toBe(204)
    await RBD.remove(io, 'disk')
    await fs.unlink('/file')
    const dataPools = await Promise.all(['default.rgw.buckets.data', 'cephfs.cephfs.data'].map((name) => rados.openPool(name)))
    let written = 0
    // The deletions free 48 MiB. If the OSD shrinks its file meanwhile, its headroom and the reserve files take up to 29 MiB of that.
    const refill = async (): Promise<{ isUsable: boolean; left: string[] }> => {
      while (written < 48 && (await fits(io.writeFull(`again${written}`, data.subarray(0, MIB))))) written++
      const left: string[] = []
      for (const pool of dataPools) for await (const { oid } of pool.list()) left.push(oid)
      return { isUsable: written >= 12, left }
    }
    await expect.poll(refill).toEqual({ isUsable: true, left: [] })
    disk.removeFiller()
    await expect.poll(() => status(restarted, 'PUT', 'film', data)).toBe(200)
    await untilFull(rados, false)
    expect(Buffer.from(data).equals(await io.read('kept'))).toBe(true)
    expect(await cluster.processes()).toEqual(processes)
  })
})

test('another program suddenly fills a large file system', async ({ skip }) => {
  skip(whyNot.tmpfs !== undefined, whyNot.tmpfs)
  await using disk = await SmallDisk.mount('tmpfs', 4096)
  const cluster = new DiskCluster(disk)
  await cluster.up('--osds', '1', '--size', '1', '--mds', '0', '--rgw', '0')
  const reserveOf = (daemon: string) => statSync(disk.outside(`cluster/${daemon}/reserve`), { throwIfNoEntry: false })?.size
  await expect.poll(() => ['mon.a', 'osd.0'].map(reserveOf)).toEqual([4 * MIB, 8 * MIB])
  await using rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  const io = await rados.openPool('data')
  await io.writeFull('old', Buffer.alloc(MIB, 7))
  const checks = async (): Promise<string[]> => Object.keys((await cluster.run<{ checks: object }>('health')).checks)

  await disk.resize(100)
  disk.fill()
  // The store's file still has room for small writes. The OSD counts as full only once it has refused a write after measuring the full disk.
  await expect
    .poll(async () => ({ fits: await fits(io.append('new', Buffer.alloc(4 * MIB))), checks: await checks() }))
    .toEqual({ fits: false, checks: expect.arrayContaining(['MON_DISK_LOW', 'OSD_FULL']) })
  await io.remove('old')
  disk.removeFiller()
  await expect.poll(checks).toEqual([])
})
