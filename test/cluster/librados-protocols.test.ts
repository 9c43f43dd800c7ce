// The choice of a connection's protocol on a Sepiola cluster: a ceph.conf, and the option `protocol`.
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Cluster, Rados } from '../support/shipped.ts'

const small = { mode: 'inline', mons: 1, osds: 1, mds: 0, rgw: 0, store: 'memory' } as const
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

test.each([false, true])(
  "a ceph.conf of a Sepiola cluster selects Sepiola's protocol, unless Ceph's is requested (TLS: %s)",
  async (tls) => {
    await using cluster = await Cluster.start({ ...small, tls })
    const { dir } = cluster
    const ways = [
      [{ dir }, 'sepiola'],
      [{ dir, protocol: 'ceph' }, 'ceph'],
      [{ conf: join(dir, 'ceph.conf'), protocol: 'ceph' }, 'ceph'],
      // The keyring that the generated file names has no CA certificate.
      ...(tls ? [] : ([[{ conf: join(dir, 'ceph.conf') }, 'sepiola']] as const)),
    ] as const
    for (const [options, protocol] of ways) {
      await using rados = await Rados.connect(options)
      await rados.createPool('data', { pgNum: 1 })
      await (await rados.openPool('data')).append('log', Buffer.from('.'))
      expect(rados.protocol).toBe(protocol)
    }
    await using rados = await cluster.connect({ protocol: 'ceph' })
    expect(text(await (await rados.openPool('data')).read('log'))).toBe('.'.repeat(ways.length))
  },
)

test("a connection in Ceph's protocol follows a restore of its cluster", async () => {
  await using cluster = await Cluster.start(small)
  await using rados = await cluster.connect({ protocol: 'ceph' })
  await rados.createPool('kept', { pgNum: 1 })
  const kept = await rados.openPool('kept')
  await kept.writeFull('a', Buffer.from('before'))
  const state = await cluster.snapshot()
  for (let pools = 0; pools < 5; pools++) {
    await kept.writeFull('a', Buffer.from('after'))
    for (let n = 0; n < pools; n++) await rados.createPool(`lost${n}`, { pgNum: 1 })
    await cluster.restore(state)
    expect(text(await kept.read('a'))).toBe('before')
    await rados.waitForLatestOsdMap()
    expect(rados.listPools().map(({ name }) => name)).toEqual(['kept'])
  }
})

test('options that contradict each other are refused', async () => {
  await expect(Rados.connect({ dir: '.', conf: 'ceph.conf' })).rejects.toThrow("'conf' and 'dir' cannot be combined")
  await expect(Rados.connect({ dir: '.', protocol: 'Ceph' as never })).rejects.toThrow("expected 'sepiola' or 'ceph'")
  await expect(Rados.connect({ monHosts: ['127.0.0.1:1'], protocol: 'ceph', tls: { ca: '' } })).rejects.toThrow("'tls' cannot be used")
  await expect(Rados.connect({ conf: join(import.meta.dirname, 'absent.conf') })).rejects.toMatchObject({ code: 'ENOENT' })
  await using cluster = await Cluster.start({ ...small, options: { ms_ceph_protocol: false } })
  await expect(cluster.connect({ protocol: 'ceph' })).rejects.toThrow("Ceph's protocol is disabled")
})
