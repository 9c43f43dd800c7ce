// A Linux guest uses ext4 on one image over NBD, and on another through qemu's rbd driver. While it writes, an OSD and the leading monitor
// are killed, and then the guest, the NBD server and another OSD together. Synced data must be present at the next boot, and the file
// systems must be consistent. Only in the release run, because the guest's processor is emulated.

import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { qemuHasRbd } from '../support/ceph-programs.ts'
import { buildInitrd, findGuestParts, Guest } from '../support/guest.ts'
import { createImages, MIB, ServeProcess } from '../support/nbd-serve.ts'
import { hasProgram, run, UpCluster } from '../support/program.ts'
import { underFaults } from '../support/under-faults.ts'

const parts = await findGuestParts()
let missing = typeof parts === 'string' ? parts : undefined
for (const name of ['mkfs.ext4', 'e2fsck', 'nbdcopy']) if (!(await hasProgram(name))) missing ??= name
if (missing !== undefined) process.stderr.write(`the guest is skipped: ${missing} is missing\n`)

const withRbd = await qemuHasRbd()

const script = `
disks="vda ${withRbd ? 'vdb' : ''}"
cd /mnt
for disk in $disks; do mkdir $disk; mount -t ext4 /dev/$disk $disk || poweroff -f; done
if [ "$phase" = write ]; then
  (n=0; while :; do for disk in $disks; do mkdir -p $disk/churn$n; dd if=/dev/urandom of=$disk/churn$n/x bs=16k count=3 2>/dev/null; rm -rf $disk/churn$((n-4)); done; n=$((n+1)); done) &
  for i in $(seq 600); do for disk in $disks; do
    dd if=/dev/urandom of=$disk/file$i bs=64k count=1 2>/dev/null
    sum=$(sha256sum $disk/file$i)
    sync
    echo "SYNCED $sum"
  done; done
else
  sha256sum */file* | sed 's/^/FOUND /'
  umount $disks && echo "DONE ok"
fi`

describe.skipIf(missing !== undefined)('a Linux guest', () => {
  let cluster: UpCluster
  let dir: string
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'sepiola-guest-'))
    cluster = await UpCluster.start(['--rgw', '0', '--mds', '0'])
    await createImages(cluster, { guest: 64 * MIB })
  })
  afterAll(async () => {
    await cluster?.stop()
    rmSync(dir, { recursive: true, force: true })
  })

  const socket = (): string => join(dir, 'nbd.sock')
  const serve = (): Promise<ServeProcess> => ServeProcess.start(cluster, ['rbd/guest', '--socket', socket()])
  const uri = (): string => `nbd+unix:///?socket=${socket()}`
  const copyOut = (name: string): string => {
    execFileSync('nbdcopy', [uri(), join(dir, name)])
    return join(dir, name)
  }

  test('finds what it had synced after everything around it was killed', async () => {
    if (typeof parts === 'string') throw new Error(parts)
    const initrd = buildInitrd(parts, dir, script)
    const boot = (phase: string): Guest => {
      const guest = new Guest(
        parts,
        initrd,
        [uri(), ...(withRbd ? [`rbd:rbd/direct:conf=${join(cluster.dir, 'ceph.conf')}`] : [])],
        [`phase=${phase}`],
      )
      cluster.endWith(guest.child)
      return guest
    }
    execFileSync('mkfs.ext4', ['-q', '-E', 'lazy_itable_init=0', join(dir, 'empty.img'), '64M'], { stdio: 'pipe' })
    let server = await serve()
    execFileSync('nbdcopy', [join(dir, 'empty.img'), uri()])
    if (withRbd) await cluster.ok('rbd', 'import', join(dir, 'empty.img'), 'direct')

    const first = boot('write')
    await first.waitFor('SYNCED', 3)
    await underFaults(cluster, () => first.waitFor('SYNCED', first.lines('SYNCED').length + 4))
    await cluster.waitForHealthOk()
    await first.waitFor('SYNCED', first.lines('SYNCED').length + 3)
    await Promise.all([first.kill(), server.stop('SIGKILL'), cluster.ok('cluster', 'kill', 'osd.2')])
    const synced = first.lines('SYNCED')
    expect(synced.length).toBeGreaterThanOrEqual(10)

    server = await serve()
    // As at the next boot, the journal is replayed. No other repair may be needed.
    const crashed = copyOut('crashed.img')
    const replay = await run('e2fsck', ['-f', '-p', crashed])
    expect(replay.code, replay.stdout).toBeLessThanOrEqual(1)
    expect(replay.stdout).toMatch(/recovering journal/)
    expect((await run('e2fsck', ['-f', '-n', crashed])).code).toBe(0)

    if (withRbd) {
      // Or the next boot waits 30 s for the watch of the first.
      const [lock] = await cluster.json<[{ id: string; locker: string }]>('rbd', 'lock', 'ls', 'direct')
      await cluster.ok('rbd', 'lock', 'rm', 'direct', lock.id, lock.locker)
    }
    const second = boot('check')
    await second.waitFor('DONE', 1)
    await second.ended()
    expect(second.lines('FOUND'), second.console).toEqual(expect.arrayContaining(synced))

    await cluster.ok('cluster', 'start', 'osd.2')
    await cluster.waitForHealthOk()
    if (withRbd) await cluster.ok('rbd', 'export', 'direct', join(dir, 'direct.img'))
    for (const file of [copyOut('after.img'), ...(withRbd ? [join(dir, 'direct.img')] : [])]) {
      const checked = await run('e2fsck', ['-f', '-n', file])
      expect(checked.code, checked.stdout).toBe(0)
    }
    expect(await server.stop()).toBe(0)
  })
})
