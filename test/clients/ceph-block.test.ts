// Stock programs on Ceph's librbd, each while an OSD and the leading monitor are killed and return.
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { mayUseFuse } from '../support/ceph-files.ts'
import { CephPrograms, lacks, qemuHasRbd } from '../support/ceph-programs.ts'
import { MIB } from '../support/nbd-serve.ts'
import { exited, run, spawn, UpCluster } from '../support/program.ts'
import { underFaults } from '../support/under-faults.ts'

const has = { qemu: await qemuHasRbd(), fio: !(await lacks('fio')), fuse: !(await lacks('rbd-fuse', 'fusermount')) && mayUseFuse() }

describe.skipIf(await lacks('rbd'))('under faults', () => {
  let cluster: UpCluster
  let ceph: CephPrograms
  const disk = randomBytes(2 * MIB).fill(0, MIB / 2, MIB)
  const path = (name: string): string => join(cluster.dir, name)
  const ok = (program: string, line: string): Promise<string> => ceph.ok(program, ...line.split(' '))
  const rbd = (line: string): Promise<string> => ok('rbd', line)
  const exported = async (image: string): Promise<Buffer> => {
    await rbd(`export ${image} ${path(`${image}.raw`)}`)
    return readFileSync(path(`${image}.raw`))
  }
  beforeAll(async () => {
    cluster = await UpCluster.start(['--rgw', '0', '--mds', '0'])
    ceph = new CephPrograms(cluster.dir)
    await cluster.ok('osd', 'pool', 'create', 'rbd', '8')
    await rbd('pool init rbd')
    writeFileSync(path('disk'), disk)
  })
  afterAll(() => cluster?.stop())

  async function clones(round: number): Promise<void> {
    const [base, clone] = [`base${round}`, `clone${round}`]
    await rbd(`import --object-size 256K ${path('disk')} ${base}`)
    await rbd(`snap create ${base}@s`)
    await rbd(`snap protect ${base}@s`)
    await rbd(`clone ${base}@s ${clone}`)
    await rbd(`flatten ${clone}`)
    await rbd(`snap unprotect ${base}@s`)
    await rbd(`snap purge ${base}`)
    await rbd(`trash mv ${base}`)
    expect(await rbd('trash ls')).toMatch(new RegExp(`^\\w+ ${base}\n$`))
    await rbd('trash purge')
    expect((await exported(clone)).equals(disk)).toBe(true)
  }
  async function diffs(round: number): Promise<void> {
    const [source, copy] = [`source${round}`, `copy${round}`]
    for (const name of [source, copy]) await rbd(`create ${name} --size 2M --object-size 256K`)
    for (const snap of ['one', 'two']) {
      await rbd(`bench ${source} --io-type write --io-pattern rand --io-total 400K`)
      await rbd(`snap create ${source}@${snap}`)
      await rbd(`export-diff ${source}@${snap} ${path(source + snap)}${snap === 'two' ? ' --from-snap one' : ''}`)
      await rbd(`import-diff ${path(source + snap)} ${copy}`)
    }
    expect((await exported(copy)).equals(await exported(source))).toBe(true)
    await rbd(`snap rollback ${source}@one`)
    await rbd(`rename ${source} back${round}`)
    expect((await exported(`back${round}`)).equals(await exported(`${copy}@one`))).toBe(true)
  }
  async function qemu(round: number): Promise<void> {
    const image = `rbd:rbd/qemu${round}`
    await ok('qemu-img', `convert -f raw -O raw ${path('disk')} ${image}`)
    expect(await ok('qemu-img', `compare -f raw -F raw ${path('disk')} ${image}`)).toContain('identical')
    const steps = ['truncate 8M', 'write -P 7 3M 2M', 'write -z -u 4M 64k', 'flush', 'read -P 7 3M 1M', 'read -P 0 4M 64k']
    expect(await ceph.ok('qemu-io', '-f', 'raw', ...steps.flatMap((step) => ['-c', step]), image)).not.toContain('failed')
  }
  async function fio(round: number): Promise<void> {
    await rbd(`create fio${round} --size 4M --object-size 256K`)
    const load = '--rw=randwrite --bs=8k --iodepth=8 --rate_iops=,200 --verify=crc32c --verify_fatal=1 --verify_state_save=0'
    expect(await ok('fio', `--name=verify --ioengine=rbd --pool=rbd --rbdname=fio${round} ${load}`)).toMatch(/READ:.*io=4096KiB/)
  }
  async function fuse(round: number): Promise<void> {
    const name = `fuse${round}`
    await rbd(`create ${name} --size 2M --object-size 256K`)
    mkdirSync(path(name))
    const daemon = spawn('rbd-fuse', ['-f', '-c', path('ceph.conf'), '-r', name, path(name)], {
      env: { ...process.env, ...ceph.env },
      stdio: 'ignore',
    })
    cluster.endWith(daemon)
    try {
      await expect.poll(() => readdir(path(name)), { timeout: 60_000 }).toEqual([name])
      await using file = await open(join(path(name), name), 'r+')
      await file.write(disk, 0, disk.length, 0)
      await file.sync()
    } finally {
      await run('fusermount', ['-uz', path(name)])
    }
    await exited(daemon)
    expect((await exported(name)).equals(disk)).toBe(true)
  }

  test('rbd, qemu-img, qemu-io, fio and rbd-fuse read back what they wrote', () =>
    underFaults(cluster, clones, diffs, ...(has.qemu ? [qemu] : []), ...(has.fio ? [fio] : []), ...(has.fuse ? [fuse] : [])))
})
