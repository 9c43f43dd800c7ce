// Creates and adopts the gateway's pools on real Ceph. The gateway writes only to pools that have its own application tag and no other.
// It tags a pool that it did not create only if the pool is empty and no zone of radosgw refers to it.
import { execute } from '../../base/commands/ask.ts'
import { SepiolaError } from '../../base/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import type { IoCtx } from '../../librados/mod.ts'
import { PoolFlag, PoolType } from '../../maps/mod.ts'
import { monitorsFor, type PoolFacts, type RgwRados } from './cluster.ts'
import { isCode } from './errors.ts'
import { gatewayApplication, gatewayPoolNames, isOwnNameOnCeph, type PoolRole } from './pool-names.ts'

const APPLICATION = gatewayApplication('ceph')
const RADOSGW_ROOT = '.rgw.root'
/** A pool whose PGs are not active never answers. */
const INSPECTION = { timeoutMs: 20_000 }

/**
 * The settings of new pools. A pool without `pgNum` gets the cluster's default. `pg_num_min` keeps the autoscaler from giving each small
 * pool 32 PGs, and the bias makes up for omap data, which the autoscaler does not count.
 */
const SMALL = { pgNum: 4, settings: { pg_num_min: 4 } }
const OF_OMAPS = { pgNum: 8, settings: { pg_num_min: 8, pg_autoscale_bias: 4 } }
const creation: Readonly<Record<PoolRole, { readonly pgNum?: number; readonly settings?: Readonly<Record<string, number>> }>> = {
  root: SMALL,
  meta: OF_OMAPS,
  log: SMALL,
  index: OF_OMAPS,
  data: {},
  nonEc: SMALL,
}

const tagging = (name: string): string => `'ceph osd pool application enable ${shellWord(name)} ${shellWord(APPLICATION)}'`
const refusal = (name: string, why: string): SepiolaError => new SepiolaError('EINVAL', `the S3 gateway cannot use pool '${name}': ${why}`)
const ofRadosgw = (name: string, sign: string): SepiolaError =>
  refusal(name, `${sign}, and the two gateways store objects in different formats; use a pool of its own`)

export class CephPools {
  readonly #rados: RgwRados

  constructor(rados: RgwRados) {
    this.#rados = rados
  }

  /** Checks what the name and the current OSD map show. @throws SepiolaError EINVAL. */
  check(name: string, role: PoolRole = 'data'): void {
    if (name.includes('.rgw.') && !isOwnNameOnCeph(name)) throw ofRadosgw(name, "it has the name of one of radosgw's pools")
    const pool = this.#facts(name)
    if (!pool) return
    const other = Object.keys(pool.application).find((application) => application !== APPLICATION)
    if (other === 'rgw') throw ofRadosgw(name, "it has radosgw's application tag 'rgw'")
    if (other !== undefined) throw refusal(name, `it belongs to the application '${other}'; use a pool of its own`)
    if (pool.type !== PoolType.erasure) return
    if (role !== 'data') throw refusal(name, 'it is erasure-coded, but this pool holds omaps and must be replicated')
    if ((pool.flags & PoolFlag.ecOverwrites) === 0)
      throw refusal(name, `it is erasure-coded without overwrites; run 'ceph osd pool set ${shellWord(name)} allow_ec_overwrites true'`)
  }

  /** Opens a pool, after creating or tagging it if necessary. @throws SepiolaError EINVAL, EACCES. */
  async ensure(name: string, role: PoolRole = 'data'): Promise<IoCtx> {
    this.check(name, role)
    const existing = await this.#open(name)
    if (!existing) await this.#create(name, role)
    const pool = existing ?? (await this.#rados.openPool(name))
    this.check(name, role)
    if (existing && !this.#isTagged(name)) await this.#adopt(pool)
    return pool
  }

  #facts(name: string): PoolFacts | undefined {
    return this.#rados.osdMap?.poolByName?.(name)
  }
  #isTagged(name: string): boolean {
    return Object.hasOwn(this.#facts(name)?.application ?? {}, APPLICATION)
  }
  #open(name: string): Promise<IoCtx | undefined> {
    return this.#rados.openPool(name).catch((error: unknown) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
  }

  async #create(name: string, role: PoolRole): Promise<void> {
    const { pgNum, settings = {} } = creation[role]
    try {
      await this.#rados.createPool(name, { ...(pgNum && { pgNum }), application: APPLICATION })
    } catch (cause) {
      if (!(cause instanceof SepiolaError)) throw cause
      const byHand = `create it with 'ceph osd pool create ${shellWord(name)}' and ${tagging(name)}`
      const isDenied = isCode(cause, 'EACCES', 'EPERM') && Object.values(gatewayPoolNames('ceph')).includes(name)
      const advice = isDenied ? "run 'sepiola rgw user ls' once with the admin key, which creates all of its pools" : byHand
      throw new SepiolaError(cause.code, `the S3 gateway cannot create pool '${name}': ${cause.message}; ${advice}`, { cause })
    }
    for (const [setting, value] of Object.entries(settings))
      await execute(monitorsFor(this.#rados, `configure pool '${name}'`), {
        prefix: 'osd pool set',
        pool: name,
        var: setting,
        val: String(value),
      })
  }

  async #adopt(pool: IoCtx): Promise<void> {
    const name = pool.poolName
    const objection = await this.#objectionTo(pool)
    // Another gateway may have tagged the pool, and begun to use it.
    await this.#rados.waitForLatestOsdMap?.()
    if (this.#isTagged(name)) return
    if (objection) throw objection
    await execute(monitorsFor(this.#rados, `tag pool '${name}'`), { prefix: 'osd pool application enable', pool: name, app: APPLICATION })
    await this.#rados.waitForLatestOsdMap?.()
  }

  async #objectionTo(pool: IoCtx): Promise<SepiolaError | undefined> {
    const name = pool.poolName
    const advice = `if it is meant for this gateway, run ${tagging(name)}`
    try {
      for await (const _ of pool.list({ allNamespaces: true, pageSize: 1, ...INSPECTION }))
        return refusal(name, `it has objects, but no application tag; ${advice}`)
      return (await this.#isInZoneOfRadosgw(name)) ? ofRadosgw(name, 'a zone of radosgw refers to it') : undefined
    } catch (error) {
      if (!isCode(error, 'EPERM', 'EACCES')) throw error
      // Capabilities that name the tag do not cover a pool that a gateway has created and not tagged yet.
      return isOwnNameOnCeph(name) ? undefined : refusal(name, `it has no application tag, and this client cannot inspect it; ${advice}`)
    }
  }

  /** radosgw does not tag a pool that an administrator has created for it. Its zone records hold each name behind a 32-bit length. */
  async #isInZoneOfRadosgw(name: string): Promise<boolean> {
    const root = await this.#open(RADOSGW_ROOT)
    if (!root) return false
    const encoded = Buffer.concat([Buffer.alloc(4), Buffer.from(name)])
    encoded.writeUInt32LE(encoded.length - 4)
    for await (const { oid } of root.list(INSPECTION))
      if (oid.startsWith('zone_info.') && Buffer.from(await root.read(oid, INSPECTION)).includes(encoded)) return true
    return false
  }
}
