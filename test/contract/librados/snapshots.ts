// The contract of self-managed snapshots and pool snapshots.
import { expect, test } from 'vitest'
import { utf8 } from '../../../src/base/mod.ts'
import { codeOf, type Scene, textOf } from './scene.ts'

export function snapshotContract(scene: Scene): void {
  test('a self-managed snapshot keeps the old content until it is removed', async () => {
    const { io } = scene
    await io.writeFull('a', utf8('abcd'))
    const snap = await io.createSelfManagedSnap()
    const [now, then] = [io.withSnapContext({ seq: snap, snaps: [snap] }), io.withSnap(snap)]
    await Promise.all([now.write('a', utf8('X'), 1), now.writeFull('later', utf8('x'))])
    expect([await textOf(then.read('a')), await codeOf(then.read('later')), await codeOf(then.remove('a'))]).toEqual([
      'abcd',
      'ENOENT',
      'EROFS',
    ])
    const overlap = [
      { offset: 0, length: 1 },
      { offset: 2, length: 2 },
    ]
    expect(await io.listSnaps('a')).toEqual({ seq: snap, headExists: true, clones: [{ id: snap, snaps: [snap], size: 4, overlap }] })
    await now.copyFrom('copy', then, 'a')
    await now.remove('a')
    expect([(await io.listSnaps('a')).headExists, await textOf(io.read('copy'))]).toEqual([false, 'abcd'])
    await Promise.all([now.rollback('a', snap), now.rollback('later', snap)])
    expect([await textOf(io.read('a')), await codeOf(io.read('later'))]).toEqual(['abcd', 'ENOENT'])
    await io.removeSelfManagedSnap(snap)
    expect(await codeOf(then.read('a'))).toBe('ENOENT')
    await expect.poll(async () => (await io.listSnaps('a')).clones).toEqual([])
    expect(await io.createSelfManagedSnap()).toBeGreaterThan(snap)
    expect(await codeOf(io.snapCreate('mixed'))).toBe('EINVAL')
  })

  test('a pool snapshot covers the writes of every client', async () => {
    const io = await scene.newPool('pool-snapshots')
    await io.writeFull('a', utf8('old'))
    const id = await io.snapCreate('first')
    expect([io.snapLookup('first'), io.snapGet(id).name, io.snapList().length]).toEqual([id, 'first', 1])
    expect([await codeOf(io.snapCreate('first')), await codeOf(io.createSelfManagedSnap())]).toEqual(['EEXIST', 'EINVAL'])
    await (await scene.other.openPool('pool-snapshots')).writeFull('a', utf8('new'))
    expect(await textOf(io.withSnap(id).read('a'))).toBe('old')
    await io.remove('a')
    // Only Ceph lists a removed object that has clones.
    expect(await Array.fromAsync(io.list())).toHaveLength(scene.rados.protocol === 'ceph' ? 1 : 0)
    await io.snapRollback('a', 'first')
    expect(await textOf(io.read('a'))).toBe('old')
    await io.snapRemove('first')
    expect([io.snapList(), await codeOf(io.snapRemove('first'))]).toEqual([[], 'ENOENT'])
  })
}
