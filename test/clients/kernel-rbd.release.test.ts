// The Linux kernel maps images with Ceph's `rbd map`, and shares them with librbd and with Sepiola's own library. The tests share one guest,
// because its processor is emulated.

import { createHash, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { Rados } from '../../src/librados/mod.ts'
import { Image } from '../../src/rbd/mod.ts'
import { hostOfSepiola } from '../support/ceph-host.ts'
import { CephPrograms } from '../support/ceph-programs.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { findKernelParts, KernelClient } from '../support/kernel/client.ts'
import { Librbd, lacksLibrbd } from '../support/librbd.ts'
import { UpCluster } from '../support/program.ts'
import { underFaults } from '../support/under-faults.ts'

const KIB = 1 << 10
const MIB = 1 << 20
const PROGRAMS = ['rbd', 'mkfs.ext4', 'e2fsck']
const parts = await findKernelParts(...PROGRAMS)

const md5 = (bytes: Uint8Array): string => createHash('md5').update(bytes).digest('hex')

describe.skipIf(!parts || (await lacksLibrbd()))("the kernel's RBD driver", () => {
  let cluster: UpCluster
  let guest: KernelClient
  let librbd: Librbd
  let rados: Rados
  let key: string

  beforeAll(async () => {
    cluster = await UpCluster.start(['--rgw', '0', '--mds', '0'], commandsInside)
    await cluster.ok('osd', 'pool', 'create', 'rbd', '8')
    // The kernel renews its tickets several times during these tests.
    await cluster.ok('config', 'set', 'global', 'auth_service_ticket_ttl_ms', '30000')
    key = (await cluster.ok('auth', 'get-or-create-key', 'client.kernel', 'mon', 'profile rbd', 'osd', 'profile rbd')).trim()
    guest = await KernelClient.boot(parts!, cluster, PROGRAMS)
    librbd = new Librbd(hostOfSepiola(cluster))
    rados = await Rados.connect({ dir: cluster.dir })
  })
  afterEach(async () => {
    await guest.run('umount /mnt')
    await guest.ok('for id in $(ls /sys/bus/rbd/devices); do echo $id > /sys/bus/rbd/remove_single_major; done')
    expect(await guest.complaints()).toBe('')
  })
  afterAll(async () => {
    await rados?.close()
    await cluster?.stop()
  })

  const create = (image: string, mib = 4): Promise<string> => cluster.ok('rbd', 'create', image, '--size', `${mib}M`, '--object-size', '1M')
  const open = async (image: string): Promise<Image> => Image.open(await rados.openPool('rbd'), image)
  /** @returns the device. */
  const rbdMap = (image: string, ...options: string[]): Promise<string> =>
    guest.ok(`rbd map --id kernel --key ${key} -o ${['noudev', ...options].join(',')} ${image}`)
  const request = (spec: string, options: readonly string[]): string =>
    `echo '${cluster.monHosts} name=kernel,secret=${key},${options} rbd ${spec.replace('@', ' ')}' > /sys/bus/rbd/add_single_major`
  /** Like `rbdMap`, but without starting `rbd`, which takes seconds in the guest. */
  const map = (spec: string, ...options: string[]): Promise<string> =>
    guest.ok(`${request(spec, ['ms_mode=crc', ...options])}; ls /dev/rbd* | tail -n 1`)
  /** Writes 64 KiB of random bytes at the start of a device. @returns their digest. */
  const writeTo = (device: string): Promise<string> =>
    guest.ok(`head -c 65536 /dev/urandom > /tmp/block; dd if=/tmp/block of=${device} bs=64k oflag=direct status=none
      md5sum < /tmp/block | cut -c 1-32`)
  const readFrom = (device: string, bytes = 64 * KIB): Promise<string> =>
    guest.ok(`dd if=${device} bs=${bytes} count=1 iflag=direct status=none | md5sum | cut -c 1-32`)
  const readByLibrbd = async (image: string): Promise<string> => md5((await librbd.read(image)).subarray(0, 64 * KIB))
  const kernelId = (device: string): Promise<string> => guest.ok(`cat /sys/bus/rbd/devices/${device.slice('/dev/rbd'.length)}/client_id`)
  const lockers = async (image: string): Promise<string[]> =>
    (await cluster.json<{ locker: string }[]>('rbd', 'lock', 'ls', image)).map(({ locker }) => locker.replace('.', ''))
  const blocklist = (): Promise<unknown[]> => cluster.json('osd', 'blocklist', 'ls')

  test.each(['crc', 'secure', 'prefer-crc'])('takes turns with librbd and with Sepiola at the lock, with ms_mode=%s', async (mode) => {
    await create(mode)
    const device = await rbdMap(mode, `ms_mode=${mode}`)
    const first = await writeTo(device)
    expect(await lockers(mode)).toEqual([await kernelId(device)])
    expect(await readByLibrbd(mode)).toBe(first)

    await librbd.fill(mode, 0, 64 * KIB, 7)
    expect(await readFrom(device)).toBe(md5(Buffer.alloc(64 * KIB, 7)))
    expect(await writeTo(device)).toBe(await readByLibrbd(mode))

    await using image = await open(mode)
    const bytes = randomBytes(64 * KIB)
    await image.write(0, bytes)
    expect(await readFrom(device)).toBe(md5(bytes))
    expect(await writeTo(device)).toBe(md5(await image.read(0, 64 * KIB)))
    // Nobody took a live client for dead.
    expect(await blocklist()).toEqual([])
  })

  test('keeps the lock of an exclusive mapping, and both rbd programs show the same watcher', async () => {
    await create('kept')
    await map('kept', 'exclusive')
    const status = await cluster.ok('rbd', 'status', 'kept')
    expect(status).toMatch(/cookie=1844646\d{13}\n/)
    expect(status).toBe(await new CephPrograms(cluster.dir).ok('rbd', 'status', 'kept'))
    expect(await cluster.ok('rbd', 'status', 'kept', '--format', 'json')).toContain(`"cookie":${/cookie=(\d+)/.exec(status)?.[1]}}`)
    await expect(librbd.fill('kept', 0, 1, 1)).rejects.toMatchObject({ code: 'EROFS' })
    await using image = await open('kept')
    await expect(image.write(0, Uint8Array.of(1))).rejects.toMatchObject({ code: 'EROFS' })
  })

  test('follows snapshots and resizes, and maps a snapshot and a clone', async () => {
    await create('base')
    const device = await map('base')
    const before = await writeTo(device)
    await cluster.ok('rbd', 'snap', 'create', 'base@own')
    const between = await writeTo(device)
    await librbd.call('base', 'create_snap', 'stock')
    await writeTo(device)
    expect(md5((await librbd.read('base', 'stock')).subarray(0, 64 * KIB))).toBe(between)
    expect(await readFrom(await map('base@own'))).toBe(before)

    const size = async (): Promise<number> => Number(await guest.ok(`blockdev --getsize64 ${device}`))
    await cluster.ok('rbd', 'resize', 'base', '--size', '9M')
    await expect.poll(size).toBe(9 * MIB)
    await librbd.call('base', 'resize', 2 * MIB)
    await expect.poll(size).toBe(2 * MIB)

    await cluster.ok('rbd', 'snap', 'protect', 'base@own')
    await cluster.ok('rbd', 'clone', 'base@own', 'child')
    const child = await map('child')
    // This write copies the rest of the object from the parent.
    await guest.ok(`dd if=/dev/urandom of=${child} bs=64k seek=1 count=1 oflag=direct status=none`)
    expect([await readFrom(child), await readByLibrbd('child')]).toEqual([before, before])
    const whole = await readFrom(child, 4 * MIB)
    await cluster.ok('rbd', 'flatten', 'child')
    expect([await readFrom(child, 4 * MIB), md5(await librbd.read('child'))]).toEqual([whole, whole])
  })

  test('frees the objects that a discard covers, and zeroes the parts of others', async () => {
    await create('thin')
    await librbd.fill('thin', 0, 4 * MIB, 9)
    const device = await map('thin')
    await guest.ok(`blkdiscard -o ${MIB} -l ${1.5 * MIB} ${device}; blkdiscard -o ${64 * KIB} -l ${64 * KIB} ${device}`)
    const expected = md5(
      Buffer.alloc(4 * MIB, 9)
        .fill(0, MIB, 2.5 * MIB)
        .fill(0, 64 * KIB, 128 * KIB),
    )
    expect([await readFrom(device, 4 * MIB), md5(await librbd.read('thin'))]).toEqual([expected, expected])
    const { block_name_prefix: prefix } = await cluster.json<{ block_name_prefix: string }>('rbd', 'info', 'thin')
    const objects = (await cluster.ok('rados', '-p', 'rbd', 'ls')).split('\n').filter((name) => name.startsWith(prefix))
    expect(objects.map((name) => name.at(-1)).sort()).toEqual(['0', '2', '3'])
  })

  test('keeps writing and watching while the PGs of its pool merge', async () => {
    await cluster.ok('osd', 'pool', 'create', 'shrinks', '16')
    await cluster.ok('rbd', 'create', 'shrinks/disk', '--size', '16M', '--object-size', '1M')
    // With a single primary, no change of OSD makes the kernel recompute its targets.
    const setAffinity = (value: string) => Promise.all(['1', '2'].map((osd) => cluster.ok('osd', 'primary-affinity', osd, value)))
    await setAffinity('0')
    const device = await rbdMap('shrinks/disk')
    const writing = guest.ok(`until [ -e /tmp/merged ]; do
      for n in $(seq 15); do dd if=/dev/urandom of=${device} bs=4k seek=$((n * 256)) count=1 oflag=direct status=none & done; wait; done`)
    await cluster.ok('osd', 'pool', 'set', 'shrinks', 'pg_num', '1')
    await expect.poll(() => cluster.ok('osd', 'pool', 'get', 'shrinks', 'pg_num'), { timeout: 120_000 }).toBe('pg_num: 1\n')
    await guest.ok('touch /tmp/merged')
    await writing
    const written = await writeTo(device)
    // The snapshot needs the lock, which the kernel releases only if its watch works.
    await cluster.ok('rbd', 'snap', 'create', 'shrinks/disk@merged')
    expect([await readFrom(device), await blocklist()]).toEqual([written, []])
    await setAffinity('1')
  })

  test('breaks the lock of a dead client, and cannot write once it is blocklisted itself', async () => {
    await create('fenced')
    // A lock whose owner does not watch the header is what a dead client leaves after its watch has expired.
    const dead = await Rados.connect({ dir: cluster.dir })
    const { id } = await cluster.json<{ id: string }>('rbd', 'info', 'fenced')
    await (await dead.openPool('rbd')).lockExclusive(`rbd_header.${id}`, 'rbd_lock', { cookie: 'auto 1', tag: 'internal' })
    await dead.close()
    const device = await map('fenced', 'noshare')
    const written = await writeTo(device)
    expect(await blocklist()).toHaveLength(1)

    const [lock] = await cluster.json<[{ id: string; locker: string }]>('rbd', 'lock', 'ls', 'fenced')
    await new CephPrograms(cluster.dir).ok('rbd', 'lock', 'rm', 'fenced', lock.id, lock.locker)
    expect(await readByLibrbd('fenced')).toBe(written)
    await librbd.fill('fenced', 0, 64 * KIB, 3)
    await expect(writeTo(device)).rejects.toThrow('failed in the guest')
    expect(await readByLibrbd('fenced')).toBe(md5(Buffer.alloc(64 * KIB, 3)))
  })

  test('is told in the log which option it lacks if it uses messenger v1', async () => {
    expect((await guest.run(request('absent', ['mount_timeout=3']))).code).not.toBe(0)
    const logs = join(cluster.dir, 'log')
    const logged = (): string => readdirSync(logs).reduce((all, file) => all + readFileSync(join(logs, file), 'utf8'), '')
    await expect.poll(logged).toContain('ms_mode=prefer-crc')
    // Whether the kernel gets as far as the map without v1 addresses depends on timing.
    await guest.ok('dmesg -c')
  })

  test('keeps ext4 correct under fsx while an OSD and the leading monitor are killed', async () => {
    await create('disk', 32)
    // The cluster's ceph.conf supplies ms_mode.
    const device = await rbdMap('disk')
    await guest.ok(`mkfs.ext4 -q -b 4096 ${device}; mount -o discard ${device} /mnt`)
    const fsx = guest.fsx('ext4', 1, '/mnt/file')
    await fsx.advance()
    await underFaults(cluster, () => fsx.advance())
    await cluster.waitForHealthOk()
    await fsx.advance()
    await fsx.stop()
    await guest.ok(`umount /mnt; echo 0 > /sys/bus/rbd/remove_single_major`)
    const again = await map('disk', 'ms_mode=secure')
    await guest.ok(`e2fsck -f -n ${again}; mount ${again} /mnt; cmp /mnt/file ${fsx.model}`)
  })
})
