// A simulated cluster that gains disks and machines, and the operator who adds them.
import { errno, fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import type { Announcement, JoinRequest } from '../../../../src/mon/types.ts'
import { formatKey } from '../../../../src/msg/mod.ts'
import type { Counts } from '../../job.ts'
import { ChangingCluster, type CommittedMonMap } from '../membership/cluster.ts'

export class GrowingCluster extends ChangingCluster {
  override get daemons(): string[] {
    return [...new Set([...super.daemons, ...this.osdIds.map((id) => `osd.${id}`)])]
  }
  protected override get quorumProblem(): string | undefined {
    const sizes = [...this.monitors.values()].map(({ quorum }) => quorum.length)
    return sizes.length === this.places.size && sizes.every((size) => size === sizes.length) ? undefined : `quorums of ${sizes}`
  }
}

type DiskUsage = Readonly<Record<'id' | 'kb' | 'kb_used_omap' | 'utilization', number>>

/**
 * Returns the fill of each disk in percent, less the machine's share of metadata. Each machine holds one copy of every PG, so no move can
 * make up for an older machine's additional metadata, which takes several points of so small a disk.
 */
function fillsOfMachine(disks: readonly DiskUsage[]): number[] {
  const sum = (field: keyof DiskUsage): number => disks.reduce((total, disk) => total + disk[field], 0)
  return disks.map(({ utilization }) => utilization - (100 * sum('kb_used_omap')) / sum('kb'))
}

export class Operator {
  readonly #cluster: GrowingCluster
  readonly #rados: Rados
  #machines = 1

  constructor(cluster: GrowingCluster, rados: Rados) {
    this.#cluster = cluster
    this.#rados = rados
  }

  /** Repeats a command that asks for patience. @returns its JSON output. */
  async ask<T>(args: Record<string, unknown>, data?: object): Promise<T> {
    const input = data instanceof Uint8Array ? data : data && utf8(JSON.stringify(data))
    for (; ; await this.#cluster.world.sleep(500)) {
      const { rc, outs, out } = await this.#rados.monCommand({ ...args, format: 'json' }, input)
      if (rc === 0) return JSON.parse(fromUtf8(out) || 'null')
      if (rc !== -errno.EAGAIN) throw new Error(`${JSON.stringify(args)} was refused: ${outs}`)
    }
  }
  /** Registers the first machine, whose pools have one replica and gain more as machines join. */
  announce(store: 'block' | 'memory'): Promise<unknown> {
    const charter = { store, size: 1, sizeGrows: true, options: {} } as const
    const own: Announcement = { name: 'one', host: '10.1.0.1', mons: ['a'], osds: [], mdss: [], rgws: [], charter }
    return this.ask({ prefix: 'machine announce' }, own)
  }
  async addDisk(host: string, bytes: number): Promise<void> {
    const cluster = this.#cluster
    const id = cluster.osdShapes.size
    cluster.osdShapes.set(id, { host, bytes })
    await cluster.addOsd(id, (keyring) => this.ask({ prefix: 'auth import' }, keyring))
    while ((await this.ask<{ num_up_osds: number }>({ prefix: 'osd stat' })).num_up_osds <= id) await cluster.world.sleep(200)
  }
  /** Follows the order of `sepiola join`: the admission, the OSDs, and the monitor last. */
  async addMachine(name: string, disks: readonly number[]): Promise<void> {
    const cluster = this.#cluster
    const n = this.#machines++
    const [uuid, key] = [`0000000${n}-0000-4000-8000-000000000000`, formatKey(new Uint8Array(32).fill(n))]
    const request: JoinRequest = { uuid, key, name, host: `10.9.0.${n}`, mons: 0, osds: [], mds: 0, rgw: 0 }
    await this.ask({ prefix: 'machine join' }, request)
    await this.ask({ prefix: 'machine update', name }, request)
    for (const bytes of disks) await this.addDisk(name, bytes)
    cluster.check()
    const process = cluster.place(name)
    await cluster.make(process, cluster.monmap as CommittedMonMap)
    cluster.start(process)
    while ((await this.ask<{ quorum: number[] }>({ prefix: 'quorum_status' })).quorum.length <= n) await cluster.world.sleep(200)
    cluster.check()
  }

  /** Resolves when the balancer has had nothing to do for some time. */
  async untilBalanced(): Promise<void> {
    for (let calm = 0; calm < 8; await this.#cluster.world.sleep(1000)) {
      const { state } = await this.ask<{ state: string }>({ prefix: 'balancer status' })
      calm = state !== 'busy' && this.#cluster.unconverged === undefined ? calm + 1 : 0
    }
  }
  /** @returns figures for the summary. */
  async checkEnd(): Promise<Counts> {
    const cluster = this.#cluster
    const { nodes } = await this.ask<{ nodes: DiskUsage[] }>({ prefix: 'osd df' })
    const fills = [...Map.groupBy(nodes, ({ id }) => cluster.osdShapes.get(id)?.host).values()].flatMap(fillsOfMachine)
    const spread = Math.max(...fills) - Math.min(...fills)
    if (spread > 5) cluster.violation(`the disks are ${fills} % full: ${JSON.stringify(await this.ask({ prefix: 'balancer status' }))}`)
    const map = this.#rados.osdMap
    for (const pg of [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)])) {
      const hosts = new Set(map.pgToUpActing(pg).acting.map((osd) => cluster.osdShapes.get(osd)?.host))
      if (hosts.size !== 3) cluster.violation(`PG ${pg.pool}.${pg.seed} is on the machines ${[...hosts]}`)
    }
    const pgNum = map.poolByName('default.rgw.buckets.data')?.pgNum ?? 0
    if (pgNum < 32) cluster.violation(`the data pool has only ${pgNum} PGs`)
    return { pgNum, upmaps: map.pgUpmapItems.size, spreadTenths: Math.round(spread * 10) }
  }
}
