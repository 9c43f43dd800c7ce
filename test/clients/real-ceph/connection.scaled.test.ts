// Connecting to real Ceph: the forms of a ceph.conf, the errors of a refused client, and the map that incrementals produce.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readOsdMap } from '../../../src/ceph/client.ts'
import { type ConnectOptions, Rados } from '../../../src/librados/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { newKey } from '../../support/ceph-peer/configuration.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import type { CephCommand, CephPeer } from '../../support/ceph-peer/mod.ts'
import { atLeast } from '../../support/size.ts'

let confs = 0
/** Writes a ceph.conf that has only the cluster's keyring and these lines. */
function confWith({ dir }: CephPeer, ...lines: string[]): string {
  const path = join(dir, `client-${++confs}.conf`)
  writeFileSync(path, ['[global]', `keyring = ${dir}/keyring`, ...lines, ''].join('\n'))
  return path
}
async function roundTrip(options: ConnectOptions): Promise<string> {
  await using rados = await Rados.connect(options)
  const io = await rados.openPool('data')
  await io.writeFull('greeting', Buffer.from(rados.protocol))
  return Buffer.from(await io.read('greeting')).toString()
}
const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) })

/** The parts of a map that a client uses. */
function contentsOf(map: OSDMap): object {
  const { epoch, flags, osds, pools, blocklist, erasureProfiles, minCompatClient, fullRatio, pgUpmapPrimaries } = map
  const placements = [...pools.keys()].sort().flatMap((pool) => [...map.pgsOfPool(pool)].map((pg) => map.pgToUpActing(pg)))
  return { epoch, flags, osds, pools, blocklist, erasureProfiles, minCompatClient, fullRatio, pgUpmapPrimaries, placements }
}

describeEachCeph('a connection', (release) => {
  describe('with cephx', () => {
    const ceph = useCeph(release, { osds: 2, pools: ['data'], settings: { ms_service_mode: 'secure' } })

    test('is made from a ceph.conf, or from addresses and a key, even if some monitors are wrong', async () => {
      const { conf, monHosts, key } = ceph()
      const v1 = /v1:([\d.:]+)/.exec(readFileSync(conf, 'utf8'))?.[1]
      expect(await roundTrip({ conf })).toBe('ceph')
      expect(await roundTrip({ monHosts, key, protocol: 'ceph' })).toBe('ceph')
      expect(await roundTrip({ conf: confWith(ceph(), `mon host = ${monHosts[0]?.replace('127.0.0.1', 'localhost')}`) })).toBe('ceph')
      expect(await roundTrip({ monHosts: ['127.0.0.1:1', v1 as string, ...monHosts], key, protocol: 'ceph' })).toBe('ceph')
    })

    test('is refused with the reason', async () => {
      const { conf, monHosts, key } = ceph()
      const monHost = `mon host = ${monHosts[0]}`
      const blind = await ceph().createUser('client.blind', { mon: 'allow command status' })
      const cases: [ConnectOptions, object][] = [
        [{ conf, key: newKey(release.major >= 20 ? 'aes256k' : 'aes') }, refusal('EACCES', 'authentication failed')],
        [{ conf, name: 'client.absent', key }, refusal('EACCES', 'cannot connect as client.absent')],
        [{ conf, name: 'client.blind', key: blind.key }, refusal('EACCES', "mon 'allow r'")],
        [{ conf: confWith(ceph(), monHost, 'auth client required = none') }, refusal('EACCES', 'accepts the authentication method cephx')],
        [{ conf: confWith(ceph(), monHost, 'ms client mode = crc') }, refusal('EOPNOTSUPP', 'check ms_client_mode')],
        [{ monHosts, key, timeoutMs: 1500 }, refusal('ETIMEDOUT', 'the peer is a daemon of Ceph')],
      ]
      for (const [options, error] of cases) await expect(roundTrip(options)).rejects.toMatchObject(error)
    })

    if (atLeast('release'))
      test('fails the operations of a key that has no OSD capabilities', async () => {
        const { key } = await ceph().createUser('client.idle', { mon: 'allow r' })
        const code = release.major >= 20 ? 'EACCES' : 'EPERM'
        await expect(roundTrip({ conf: ceph().conf, name: 'client.idle', key })).rejects.toMatchObject({ code })
      })

    test("follows incrementals to the same map that the monitor has, and locates objects as Ceph's monitor does", async () => {
      await using rados = await Rados.connect({ conf: ceph().conf })
      const sure = { yes_i_really_mean_it: true }
      const pgid = `${rados.osdMap.poolMax + 1}.0`
      const replica = (): number => rados.osdMap.pgToUpActing({ pool: Number.parseInt(pgid, 10), seed: 0 }).up[1] as number
      const msr = ['k=2', 'm=2', 'crush-failure-domain=host', 'crush-osds-per-failure-domain=2', 'crush-num-failure-domains=2']
      const since19: (() => CephCommand)[] = [
        () => ({ prefix: 'osd set-require-min-compat-client', version: 'squid', ...sure }),
        () => ({ prefix: 'osd pg-upmap-primary', pgid, id: replica() }),
        () => ({ prefix: 'osd rm-pg-upmap-primary', pgid }),
        () => ({ prefix: 'osd erasure-code-profile set', name: 'msr', profile: msr }),
        () => ({ prefix: 'osd pool create', pool: 'msr', pg_num: 2, pool_type: 'erasure', erasure_code_profile: 'msr' }),
      ]
      const changes: (CephCommand | (() => CephCommand))[] = [
        { prefix: 'osd pool create', pool: 'first', pg_num: 4 },
        { prefix: 'osd pool rename', srcpool: 'first', destpool: 'second' },
        { prefix: 'osd pool application enable', pool: 'second', app: 'app' },
        { prefix: 'osd pool application set', pool: 'second', app: 'app', key: 'a', value: 'b' },
        { prefix: 'osd pool mksnap', pool: 'second', snap: 'one' },
        { prefix: 'osd set-require-min-compat-client', version: 'luminous' },
        ...(release.major >= 19 ? since19 : []),
        { prefix: 'osd primary-affinity', id: 0, weight: 0 },
        { prefix: 'osd crush reweight', name: 'osd.1', weight: 3 },
        { prefix: 'osd new', uuid: '5b8b1f5e-0a0e-4a39-8a3e-0d8d1f1c7a11', id: 5 },
        { prefix: 'osd in', ids: ['5'] },
        { prefix: 'osd add-noout', ids: ['5'] },
        { prefix: 'osd pg-upmap-items', pgid, id: [1, 5] },
        { prefix: 'osd rm-pg-upmap-items', pgid },
        { prefix: 'osd destroy-actual', id: 5, ...sure },
        { prefix: 'osd rm', ids: ['5'] },
        { prefix: 'osd setmaxosd', newmax: 9 },
        { prefix: 'osd set', key: 'noscrub' },
        { prefix: 'osd set-full-ratio', ratio: 0.96 },
        { prefix: 'osd blocklist add', addr: '127.0.0.1:0/77', expire: 600 },
        { prefix: 'osd blocklist add', addr: '[::1]:0/78' },
        { prefix: 'osd blocklist rm', addr: '127.0.0.1:0/77' },
        { prefix: 'osd erasure-code-profile set', name: 'spare', profile: ['k=2', 'm=1'] },
        { prefix: 'osd erasure-code-profile rm', name: 'spare' },
        { prefix: 'osd down', ids: ['1'] },
        { prefix: 'osd pool rm', pool: 'second', pool2: 'second', yes_i_really_really_mean_it: true },
      ]
      for (const change of changes) {
        const command = typeof change === 'function' ? change() : change
        expect(await rados.monCommand(command), JSON.stringify(command)).toMatchObject({ rc: 0 })
        await rados.waitForLatestOsdMap()
        const map = rados.osdMap
        const { out } = await rados.monCommand({ prefix: 'osd getmap', epoch: map.epoch })
        expect(contentsOf(map), command.prefix).toEqual(contentsOf(readOsdMap(out).map))
        for (const { name: pool } of map.pools.values()) {
          const theirs = await ceph().command<{ epoch: number; up: number[]; acting: number[] }>({ prefix: 'osd map', pool, object: 'a' })
          const ours = map.pgToUpActing(map.objectToPg(map.poolByName(pool)?.id ?? 0, { name: 'a' }) ?? { pool: 0, seed: 0 })
          if (theirs.epoch === map.epoch) expect(ours, `${command.prefix}: ${pool}`).toMatchObject({ up: theirs.up, acting: theirs.acting })
        }
      }
      // With an MSR rule in the map, the cluster admits only clients that support it.
      expect(await roundTrip({ conf: ceph().conf })).toBe('ceph')
    })

    test('refuses a pool with a cache tier, whose objects it would bypass', async () => {
      await using rados = await Rados.connect({ conf: ceph().conf })
      for (const pool of ['base', 'cache']) await rados.createPool(pool, { pgNum: 1 })
      await ceph().command({ prefix: 'osd tier add', pool: 'base', tierpool: 'cache' })
      await ceph().command({ prefix: 'osd tier set-overlay', pool: 'base', overlaypool: 'cache' })
      await rados.waitForLatestOsdMap()
      const io = await rados.openPool('base')
      await expect(io.writeFull('a', Buffer.from('a'))).rejects.toMatchObject(refusal('EOPNOTSUPP', 'it has a cache tier'))
      await ceph().command({ prefix: 'osd tier remove-overlay', pool: 'base' })
      await rados.waitForLatestOsdMap()
      await expect(io.stat('a')).rejects.toMatchObject({ code: 'ENOENT' })
    })
  })

  describe('without authentication', () => {
    const ceph = useCeph(release, { auth: 'none', pools: ['data'] })

    test('needs no key, and also works with a key', async () => {
      const { conf, monHosts, key } = ceph()
      expect(await roundTrip({ conf })).toBe('ceph')
      expect(await roundTrip({ monHosts, protocol: 'ceph' })).toBe('ceph')
      expect(await roundTrip({ monHosts, key, protocol: 'ceph' })).toBe('ceph')
    })
  })
})
