// A real server frees the space of deleted objects once their last reader has ended, whichever thread or program that reader is in.
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { Rados } from '../../../src/librados/mod.ts'
import { openStore } from '../../../src/rgw/mod.ts'
import { contentOf } from '../../endurance/content.ts'
import { diskBytesOf } from '../../endurance/usage.ts'
import { sendS3 } from '../../support/plain-s3.ts'
import { sepiolaOk } from '../../support/program.ts'
import { ROOT_KEY } from '../../support/server.ts'
import { canSeeThreads, PATIENTLY, ThreadedServer } from './harness.ts'

const MIB = 1 << 20
/** More than a head and the buffers of a socket hold. */
const OBJECT_BYTES = 24 * MIB
/** One object, and the free space that an OSD keeps in its file. */
const KEPT_BYTES = 96 * MIB
const EVENTUALLY = { timeout: 180_000, interval: 5000 }
const content = (key: string): Buffer => contentOf(key, OBJECT_BYTES)

test.runIf(canSeeThreads)(
  'stalled downloads on every thread, another program and a backup get their whole objects, and then the space returns',
  async () => {
    await using gateway = new ThreadedServer()
    await gateway.start({ SEPIOLA_GATEWAY_THREADS: '2', MINIO_DEFAULT_BUCKETS: 'films' })
    await expect.poll(gateway.spread, PATIENTLY).toEqual([6, 6])
    const target = { ...ROOT_KEY, endpoint: gateway.server.API, region: 'us-east-1' }
    const put = async (key: string): Promise<void> => expect((await sendS3(target, 'PUT', `/films/${key}`, content(key))).status).toBe(200)
    const remove = async (key: string): Promise<void> => expect((await sendS3(target, 'DELETE', `/films/${key}`)).status).toBe(204)
    const used = (): number => diskBytesOf(gateway.dir)
    const empty = used()
    const keys = gateway.connections.map((_, n) => `film${n}`)
    const dir = join(gateway.dir, '.sepiola')
    const stored = async (): Promise<number> =>
      (await sepiolaOk(['rados', 'ls', '-p', 'default.rgw.buckets.data', '--dir', dir])).split('\n').filter(Boolean).length
    await put('outside')
    const perObject = await stored()
    for (const key of [...keys, 'unread']) await put(key)

    const downloads = await gateway.onAll((connection, n) => connection.open(`GET /films/${keys[n]}`))
    expect(gateway.loops().length).toBe(2)
    for (const key of [...keys, 'unread']) await remove(key)
    await expect.poll(stored, EVENTUALLY).toBe(perObject + keys.length * (perObject - 1))
    const bodies = await Promise.all(downloads.map(buffer))
    expect(keys.filter((key, n) => !bodies[n]?.equals(content(key)))).toEqual([])
    await expect.poll(used, EVENTUALLY).toBeLessThan(empty + KEPT_BYTES)

    const backups = join(gateway.folder, 'backups')
    const env = { SEPIOLA_BACKUP_PASSPHRASE: 'the passphrase of this test' }
    const backup = (...words: string[]): Promise<string> => sepiolaOk(['backup', ...words], { env, timeoutMs: EVENTUALLY.timeout })
    {
      await using rados = await Rados.connect({ dir })
      const store = await openStore(rados.env, rados)
      const bucket = await store.buckets.get('films')
      const opened = await store.objects.open(bucket, 'outside', undefined)
      await put('unread')
      await Promise.all([backup('create', backups, '--dir', dir), put('unread').then(() => put('unread'))])
      const { headSize } = opened.head
      await remove('outside')
      await backup('verify', backups)
      await backup('extract', backups, join(gateway.folder, 'extracted'), '--bucket', 'films')
      const rest = await buffer(store.objects.read(bucket, opened, headSize, OBJECT_BYTES))
      expect(rest.equals(content('outside').subarray(headSize))).toBe(true)
      expect((await Array.fromAsync(store.gc.entries())).filter(({ entry }) => entry.garbage).length).toBe(3)
      await store.stop()
    }
    await remove('unread')
    await gateway.server.stop('SIGKILL')
    await gateway.start({})
    await expect.poll(stored, EVENTUALLY).toBe(0)
  },
  900_000,
)
