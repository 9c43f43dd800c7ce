// Disk faults on an OSD under load, with both stores.
import { test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'

test.concurrent.for(['memory', 'block'] as const)(
  'an OSD with the store %s survives a slow and a full disk, and exits on a failing disk',
  { timeout: 60_000 },
  async (store, { expect }) => {
    await using cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 0, store })
    await using rados = await cluster.connect()
    await rados.createPool('data', { pgNum: 1 })
    const io = await rados.openPool('data')
    const payload = new Uint8Array(100_000).fill(7)
    const patience = { timeout: 20_000 }
    await io.writeFull('before', payload)

    await cluster.inject('osd.0', { diskSlowMs: 10, diskFull: true })
    const fill = async (): Promise<void> => {
      for (let n = 0; ; n++) await io.writeFull(`object-${n}`, payload)
    }
    await expect(fill()).rejects.toMatchObject({ code: 'ENOSPC' })
    await expect.poll(async () => (await cluster.status()).health.checks, patience).toHaveProperty('OSD_FULL')
    expect(await io.read('before')).toHaveLength(payload.length)

    await cluster.inject('osd.0', { diskError: true })
    await expect.poll(() => cluster.daemons().at(-1)?.ended, patience).toContain('disk I/O error')
  },
)
