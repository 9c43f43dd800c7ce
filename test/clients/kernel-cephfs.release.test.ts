// The Linux kernel mounts the file system twice with Ceph's mount helper, as two clients: /crc with checksums and /secure with encryption.
// The tests share one guest, because its processor is emulated.
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { commandsInside } from '../support/commands-inside.ts'
import { findKernelParts, KernelClient } from '../support/kernel/client.ts'
import { UpCluster } from '../support/program.ts'
import { underFaults } from '../support/under-faults.ts'

const PROGRAMS = ['mount.ceph', 'setfattr', 'getfattr', 'flock']
const parts = await findKernelParts(...PROGRAMS)

describe.skipIf(!parts)("the kernel's CephFS client", () => {
  let cluster: UpCluster
  let guest: KernelClient

  const mount = (mode: string, at = `/${mode}`, path = '/', user = 'name=admin'): Promise<string> =>
    guest.ok(`mkdir -p ${at}; mount.ceph :${path} ${at} -n -o ${user},ms_mode=${mode},noshare`)
  const refusal = async (script: string): Promise<string> => {
    const { code, output } = await guest.run(script)
    expect(code, script).not.toBe(0)
    return output
  }
  async function activeMds(): Promise<string | undefined> {
    return /0=(\w+)=up:active/.exec(await cluster.ok('mds', 'stat'))?.[1]
  }

  beforeAll(async () => {
    cluster = await UpCluster.start(['--rgw', '0', '--mds', '2'], commandsInside)
    // The kernel renews its tickets several times during these tests.
    await cluster.ok('config', 'set', 'global', 'auth_service_ticket_ttl_ms', '30000')
    guest = await KernelClient.boot(parts!, cluster, PROGRAMS)
    for (const mode of ['crc', 'secure']) await mount(mode)
  })
  afterEach(async () => expect(await guest.complaints()).toBe(''))
  afterAll(() => cluster?.stop())

  test("shows each change on the other mount, and to Sepiola's client", async () => {
    await guest.ok(`cd /crc; mkdir -p tree/inner; cd tree
      echo one > file; ln file inner/link; ln -s file symlink; mkfifo fifo; setfattr -n user.colour -v red file
      chmod 640 file; chown 7:8 file; touch -d '2020-01-02 03:04:05' file`)
    const describeTree = (top: string): Promise<string> =>
      guest.ok(`cd ${top}/tree; find . | sort | xargs stat -c '%N %F %a %u:%g %i %Y'; stat -c '%h %s' file; getfattr -d file`)
    expect(await describeTree('/secure')).toBe(await describeTree('/crc'))
    expect(await describeTree('/secure')).toMatch(/file regular file 640 7:8 \d+ 1577934245\n.*\n2 4\n.*user.colour="red"/s)

    await guest.ok('echo two >> /secure/tree/inner/link; echo three >> /crc/tree/file; mv /secure/tree/file /secure/tree/moved')
    expect(await guest.ok('ls /crc/tree; head /crc/tree/moved')).toBe('fifo\ninner\nmoved\nsymlink\none\ntwo\nthree')
    expect(await cluster.ok('fs', 'cat', '/tree/moved')).toBe('one\ntwo\nthree\n')
    await cluster.ok('fs', 'mv', '/tree/moved', '/tree/own')
    expect(await guest.ok('cd /crc/tree; test ! -e moved; wc -c < own')).toBe('14')
    // A file stays readable while it is open, although the other client removes it.
    expect(await guest.ok('exec 3< /crc/tree/own; rm -r /secure/tree; test ! -e /crc/tree; head <&3')).toBe('one\ntwo\nthree')
  })

  test('lists a directory that needs several replies', async () => {
    await mount('crc', '/paged', '/', 'name=admin,readdir_max_entries=16')
    await guest.ok('mkdir /crc/many; cd /crc/many; touch $(seq 100)')
    expect(await guest.ok('ls /paged/many | sort -n | xargs')).toBe(Array.from({ length: 100 }, (_, i) => i + 1).join(' '))
    await guest.ok('rm -r /paged/many; test ! -e /crc/many; umount /paged')
  })

  test('excludes the other mount with a lock', async () => {
    const script =
      'exec 3> /crc/lock; /bin/flock 3; /bin/flock -n /secure/lock true || echo busy; exec 3>&-; /bin/flock /secure/lock echo free'
    expect(await guest.ok(script)).toBe('busy\nfree')
  })

  test('keeps in a snapshot what the other mount had not yet flushed', async () => {
    await guest.ok(`mkdir /crc/home; exec 3> /crc/home/open; echo before >&3; echo gone > /crc/home/removed
      mkdir /secure/home/.snap/first
      echo after >&3; rm /crc/home/removed; mkdir /crc/home/.snap/second; echo last > /secure/home/open`)
    for (const top of ['/crc', '/secure']) {
      const shown = await guest.ok(`cd ${top}/home/.snap; ls; head -q first/* second/* ../open`)
      expect(shown.split('\n')).toEqual(['first', 'second', 'before', 'gone', 'before', 'after', 'last'])
    }
    expect(await refusal('echo x > /crc/home/.snap/first/open')).toContain('Read-only file system')
    expect(await guest.ok('rmdir /crc/home/.snap/first; ls /secure/home/.snap')).toBe('second')
  })

  test('enforces the quotas that the other mount has set', async () => {
    await guest.ok(`cd /crc; mkdir small few
      setfattr -n ceph.quota.max_bytes -v 8388608 small; setfattr -n ceph.quota.max_files -v 4 few`)
    expect(await refusal('dd if=/dev/zero of=/secure/small/file bs=9M count=1')).toContain('quota exceeded')
    await guest.ok('dd if=/dev/zero of=/secure/small/file bs=64k count=1')
    // A client learns of the usage with a delay, so it may exceed a quota briefly.
    let files = 0
    await expect.poll(async () => (await guest.run(`touch /secure/few/${files++}`)).output).toContain('quota exceeded')
    await mount('crc', '/part', '/small')
    expect(await guest.ok("df -k /part | awk 'END { print $(NF - 4) }'; umount /part")).toBe('8192')
  })

  test('confines a user to the path of its capabilities', async () => {
    await guest.ok('mkdir /crc/own')
    const caps = ['mon', 'allow r', 'mds', 'allow r, allow rw path=/own', 'osd', 'allow rw']
    const key = (await cluster.ok('auth', 'get-or-create-key', 'client.own', ...caps)).trim()
    await mount('crc', '/limited', '/', `name=own,secret=${key}`)
    expect(await refusal('mkdir /limited/outside')).toContain('Permission denied')
    expect(await guest.ok('echo mine > /limited/own/file; umount /limited; head /secure/own/file')).toBe('mine')
  })

  test('stays correct under fsx while an OSD, the leading monitor and the MDS are killed', async () => {
    const files = { crc: ['/crc/first'], secure: ['/secure/second'], both: ['/crc/both', '/secure/both'] }
    const runs = Object.entries(files).map(([name, paths], seed) => guest.fsx(name, seed, ...paths))
    const advance = (): Promise<unknown> => Promise.all(runs.map((fsx) => fsx.advance()))
    await advance()
    await underFaults(cluster, advance)

    const active = await activeMds()
    await cluster.ok('cluster', 'kill', `mds.${active}`)
    await expect.poll(async () => (await activeMds()) ?? active, { timeout: 120_000 }).not.toBe(active)
    await advance()
    await Promise.all(runs.map((fsx) => fsx.stop()))

    await guest.ok('umount /crc /secure')
    await mount('prefer-crc', '/again')
    for (const [i, name] of ['first', 'second', 'both'].entries()) await guest.ok(`cmp /again/${name} ${runs[i]!.model}`)
  })
})
