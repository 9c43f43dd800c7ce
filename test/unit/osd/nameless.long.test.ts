// A repair of the only OSD after every collection has lost its name and its PG record. The pools are filled by the real gateway, RBD and
// CephFS, so this also checks that the OSD knows their object names.
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { RBD } from '../../../src/rbd/mod.ts'
import { runCommandInside } from '../../support/run-command.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-nameless-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
const create = (dir: string, others: number): Promise<Cluster> =>
  Cluster.start({ dir, mons: 1, osds: 1, mds: others, rgw: others, mode: 'inline', store: 'block' })

async function loseNames(dir: string, collections = /^C/): Promise<void> {
  const kv = await createNodeEnv().kv.open(join(dir, 'osd.0/db'))
  const keys = (await Array.fromAsync(kv.iterate({}))).map(([key]) => [key, Buffer.from(key).toString('latin1')] as const)
  const lost = keys.filter(([, text]) => collections.test(text) || (text.startsWith('P') && text.endsWith('record')))
  await kv.batch(
    lost.map(([key]) => ({ type: 'del', key })),
    { sync: true },
  )
  await kv.close()
}
async function objectsOf(dir: string): Promise<string[]> {
  const { stdout } = await runCommandInside(['objectstore', 'list', join(dir, 'osd.0'), '--format', 'json'])
  const all: { collection: string; namespace: string; name: string }[] = JSON.parse(stdout)
  return all.filter(({ name }) => name !== '').map(({ collection, namespace, name }) => `${collection} ${namespace} ${name}`)
}
const repair = (dir: string) => runCommandInside(['objectstore', 'fsck', dir, '--repair'])
async function run(dir: string, use?: (cluster: Cluster) => Promise<void>): Promise<void> {
  await using cluster = await Cluster.start({ dir, onWarning: () => {} })
  await cluster.waitForClean()
  await use?.(cluster)
}
async function fill(cluster: Cluster, pools: Record<string, number>, objects: number): Promise<void> {
  const rados = await cluster.connect()
  for (const [name, pgNum] of Object.entries(pools)) await rados.createPool(name, { pgNum })
  for (const name of Object.keys(pools)) {
    const io = await rados.openPool(name)
    await Promise.all(Array.from({ length: objects }, (_, i) => io.writeFull(`${name}-${i}`, Buffer.from(name))))
  }
  await rados.close()
}

test('the objects of S3, RBD, CephFS and a plain pool return to their PGs', async () => {
  const dir = join(root, 'all')
  const keys = Array.from({ length: 30 }, (_, i) => `key-${i}`)
  {
    await using cluster = await create(dir, 1)
    await fill(cluster, { plain: 4 }, 20)
    const s3 = new S3(cluster.s3.client)
    await s3.createBucket({ Bucket: 'kept' })
    await s3.putBucketVersioning({ Bucket: 'kept', VersioningConfiguration: { Status: 'Enabled' } })
    await Promise.all(keys.map((Key) => s3.putObject({ Bucket: 'kept', Key, Body: Key })))
    await s3.createMultipartUpload({ Bucket: 'kept', Key: 'unfinished' })
    const rados = await cluster.connect()
    await rados.createPool('disks', { pgNum: 4 })
    await rados.monCommand({ prefix: 'osd pool application enable', pool: 'disks', app: 'rbd' })
    await RBD.create(await rados.openPool('disks'), 'image', 1 << 24)
    const files = await FileSystem.mount(rados)
    await files.writeFile('/file', 'content')
    await files.unmount()
    await rados.close()
  }
  const before = await objectsOf(dir)
  await loseNames(dir)
  const { code, stdout } = await repair(dir)
  expect([code, stdout.split('\n').at(-2)]).toEqual([3, 'fsck repaired osd.0, with possible losses in osd.0'])
  expect(stdout).toContain('objects have lost their PGs')
  expect(stdout).toContain('This list may be incomplete')
  await run(dir, async (cluster) => {
    const s3 = new S3(cluster.s3.client)
    for (const Key of keys) expect(await (await s3.getObject({ Bucket: 'kept', Key })).Body?.transformToString()).toBe(Key)
  })
  const after = await objectsOf(dir)
  expect(after.filter((line) => line.startsWith('lost-'))).toEqual([])
  expect(before.filter((line) => !after.includes(line))).toEqual([])
})

test('hashes tell plain pools apart, and objects that fit two pools are never placed', async () => {
  const dir = join(root, 'twins')
  {
    await using cluster = await create(dir, 0)
    await fill(cluster, { left: 2, right: 2, single: 1 }, 80)
  }
  const before = await objectsOf(dir)
  await loseNames(dir)
  await repair(dir)
  await run(dir)
  const isOfTwin = (line: string): boolean => line.includes('left-') || line.includes('right-')
  const check = async (): Promise<void> => {
    const after = await objectsOf(dir)
    expect(after.filter((line) => !isOfTwin(line))).toEqual(before.filter((line) => !isOfTwin(line)))
    expect(after.filter((line) => isOfTwin(line) && line.startsWith('lost-')).length).toBe(160)
  }
  await check()
  // Now only the first pool lacks its PGs, which must not attract the objects of both.
  await loseNames(dir, new RegExp(`^C${before.find((line) => line.includes('left-'))?.split('.')[0]}\\.`))
  const { code, stdout } = await repair(dir)
  expect([code, stdout.split('\n').at(-2)]).toEqual([1, 'fsck failed: errors remain in osd.0'])
  expect(stdout).toContain('belong to an unknown pool')
  await run(dir)
  await check()
})
