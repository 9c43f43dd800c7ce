// RBD tasks and trash purge schedules. The simulated workload `manager` covers changes of leader.
import { expect, test } from 'vitest'
import { nextDueMs, parseEntry } from '../../../src/mgr/rbd/schedule-times.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { ManagedCluster } from './harness.ts'

const SCHEDULE = 'rbd trash purge schedule'

/** Creates `child`, whose parent is in the trash. @returns the parent's id. */
async function trashedParent({ io }: ManagedCluster): Promise<string> {
  await RBD.create(io, 'parent', 1 << 20)
  {
    await using image = await Image.open(io, 'parent')
    await image.write(0, Uint8Array.of(1, 2, 3))
    await image.createSnapshot('s')
    await RBD.clone(io, 'parent', 's', io, 'child', { cloneFormat: 2 })
    await image.removeSnapshot('s')
  }
  return RBD.trash.move(io, 'parent')
}
const noTasks = (c: ManagedCluster): Promise<void> => c.until(async () => (await c.json('rbd task list')).length === 0)

test('the removal of a parent is retried until its clone has been flattened', () =>
  ManagedCluster.run(async (c) => {
    const id = await trashedParent(c)
    const task = await c.json('rbd task add trash remove', { image_id_spec: id })
    expect(task).toEqual({
      sequence: 1,
      id: expect.stringMatching(/^[0-9a-f-]{36}$/),
      message: `Removing image rbd/${id} from trash`,
      refs: { action: 'trash remove', pool_name: 'rbd', pool_namespace: '', image_id: id },
    })
    await c.until(async () => (await c.json('rbd task list', { task_id: task.id })).retry_attempts > 1)
    expect(await c.json('rbd task add trash remove', { image_id_spec: id })).toMatchObject({
      id: task.id,
      retry_message: expect.stringContaining('clones'),
    })
    await c.ok('rbd task add flatten', { image_spec: 'rbd/child' })
    await noTasks(c)
    expect(await RBD.trash.list(c.io)).toEqual([])
    expect(await c.json('rbd task add trash remove', { image_id_spec: id })).toMatchObject({ id: task.id })
    await using child = await Image.open(c.io, 'child')
    expect([...(await child.read(0, 3))]).toEqual([1, 2, 3])
  }))

test('a task that waits for an unavailable pool does not delay later tasks', () =>
  ManagedCluster.run(async (c) => {
    await c.rados.createPool('lost', { application: 'rbd' })
    const lost = await c.rados.openPool('lost')
    await RBD.create(c.io, 'stuck', 1 << 20, { dataPool: lost.poolName })
    await RBD.create(c.io, 'other', 1 << 20)
    {
      await using image = await Image.open(c.io, 'stuck')
      await image.write(0, Uint8Array.of(1))
    }
    const id = await RBD.trash.move(c.io, 'stuck')
    await c.ok('osd crush add-bucket', { name: 'empty', type: 'root' })
    await c.ok('osd crush rule create-replicated', { name: 'nowhere', root: 'empty', type: 'osd' })
    await c.ok('osd pool set', { pool: 'lost', var: 'crush_rule', val: 'nowhere' })
    await c.sleep(5000)
    const task = await c.json('rbd task add trash remove', { image_id_spec: id })
    await c.ok('rbd task add remove', { image_spec: 'other' })
    await c.until(async () => (await c.json('rbd task list')).length < 2)
    expect(await c.json('rbd task list')).toMatchObject([{ id: task.id, in_progress: true }])
  }))

test('a task removes only the image that it was added for, and not after it has been cancelled', () =>
  ManagedCluster.run(async (c) => {
    for (const name of ['a', 'b']) await RBD.create(c.io, name, 1 << 20)
    const open = [await Image.open(c.io, 'a'), await Image.open(c.io, 'b')]
    await c.ok('rbd task add remove', { image_spec: 'a' })
    const { id } = await c.json('rbd task add remove', { image_spec: 'b' })
    await c.ok('rbd task cancel', { task_id: id })
    await expect(c.ok('rbd task cancel', { task_id: id })).rejects.toMatchObject({ code: 'ENOENT', message: `No such task ${id}` })
    await RBD.rename(c.io, 'a', 'renamed')
    await RBD.create(c.io, 'a', 1 << 20)
    for (const image of open) await image.close()
    await noTasks(c)
    expect((await RBD.list(c.io)).map(({ name }) => name)).toEqual(['a', 'b'])
  }))

test("a task that cannot succeed is refused with Ceph's words, or dropped with its pool", () =>
  ManagedCluster.run(async (c) => {
    await RBD.create(c.io, 'plain', 1 << 20)
    const image = await Image.open(c.io, 'plain')
    await image.createSnapshot('s')
    await image.close()
    const refusals = [
      ['flatten', { image_spec: 'rbd/plain' }, 'ENOENT', 'Image rbd/plain does not have a parent'],
      ['flatten', { image_spec: 'rbd/absent' }, 'ENOENT', 'Image rbd/absent does not exist'],
      ['remove', { image_spec: 'rbd/plain' }, 'EBUSY', 'Image rbd/plain has snapshots'],
      ['remove', { image_spec: 'absent/plain' }, 'ENOENT', "pool 'absent' does not exist"],
      ['remove', { image_spec: 'rbd/plain@s' }, 'EINVAL', 'Invalid image spec: rbd/plain@s names a snapshot'],
      ['trash remove', { image_id_spec: 'rbd/1234' }, 'ENOENT', 'Image rbd/1234 does not exist'],
    ] as const
    for (const [verb, args, code, message] of refusals)
      await expect(c.ok(`rbd task add ${verb}`, args)).rejects.toMatchObject({ code, message })
    await c.ok('rbd task add trash remove', { image_id_spec: await trashedParent(c) })
    await c.rados.deletePool('rbd')
    await noTasks(c)
  }))

test('a profile for one pool neither adds, shows nor cancels the tasks of another', () =>
  ManagedCluster.run(async (c) => {
    const id = await trashedParent(c)
    const task = await c.json('rbd task add trash remove', { image_id_spec: id })
    const own = await c.connectAs('own', { mon: 'profile rbd', mgr: 'profile rbd pool=rbd' })
    const other = await c.connectAs('other', { mon: 'profile rbd', mgr: 'profile rbd pool=other' })
    expect(await c.json('rbd task list', {}, own)).toHaveLength(1)
    expect(await c.json('rbd task list', {}, other)).toEqual([])
    await expect(c.ok('rbd task cancel', { task_id: task.id }, other)).rejects.toMatchObject({ code: 'ENOENT' })
    await expect(c.ok('rbd task add remove', { image_spec: 'child' }, other)).rejects.toMatchObject({ code: 'EACCES' })
    await expect(c.ok(`${SCHEDULE} add`, { level_spec: '', interval: '1d' }, own)).rejects.toMatchObject({ code: 'EACCES' })
    await expect(c.ok('fs subvolume ls', {}, own)).rejects.toMatchObject({ code: 'EACCES' })
  }))

test('the most specific schedule purges the expired images of each namespace', () =>
  ManagedCluster.run(async (c) => {
    await RBD.namespace.create(c.io, 'rare')
    const rare = await c.rados.openPool('rbd', { namespace: 'rare' })
    for (const [io, name, keepMs] of [
      [c.io, 'expired', 0],
      [c.io, 'deferred', 1e9],
      [rare, 'waiting', 0],
    ] as const) {
      await RBD.create(io, name, 1 << 20)
      await RBD.trash.move(io, name, keepMs)
    }
    await c.ok(`${SCHEDULE} add`, { level_spec: 'rbd/rare/', interval: '1000d', start_time: '2:30+01:00' })
    await c.ok(`${SCHEDULE} add`, { level_spec: '', interval: '1' })
    const global = { name: '', schedule: [{ interval: '1m', start_time: null }] }
    const own = { name: 'rbd/rare/', schedule: [{ interval: '1000d', start_time: '02:30:00+01:00' }] }
    expect(await c.json(`${SCHEDULE} list`, { level_spec: 'rbd/' })).toEqual({ '': global, [`${c.io.poolId}/rare`]: own })
    expect(await c.json(`${SCHEDULE} status`)).toMatchObject({
      scheduled: [{ namespace: '' }, { pool_name: 'rbd', namespace: 'rare', schedule_time: expect.stringMatching(/ 01:30:00$/) }],
    })
    await c.until(async () => (await RBD.trash.list(c.io)).length === 1)
    expect([...(await RBD.trash.list(c.io)), ...(await RBD.trash.list(rare))].map(({ name }) => name)).toEqual(['deferred', 'waiting'])
    await c.ok(`${SCHEDULE} remove`, { level_spec: '', interval: '1m' })
    await c.ok(`${SCHEDULE} remove`, { level_spec: 'rbd/rare/' })
    expect(await c.json(`${SCHEDULE} list`)).toEqual({})
    for (const level_spec of ['absent/', 'rbd/absent/', 'rbd/image', 'cephfs.cephfs.data/'])
      await expect(c.ok(`${SCHEDULE} add`, { level_spec, interval: '1d' })).rejects.toMatchObject({ code: 'EINVAL' })
  }))

test('an interval counts from its start time, and invalid entries are refused', () => {
  const next = (interval: string, start?: string): string =>
    new Date(nextDueMs([parseEntry(interval, start)], Date.parse('2026-03-01T10:00:00Z'))).toISOString().slice(5, 16)
  expect([next('1h'), next('1440', '09:15'), next('6h', '00:30-05:00')]).toEqual(['03-01T11:00', '03-02T09:15', '03-01T11:30'])
  expect(parseEntry('120m', undefined)).toEqual({ interval: '2h', start_time: null })
  for (const [interval, start] of [['0'], ['1w'], ['-1d'], ['1d', '24:00'], ['1d', 'noon']] as const)
    expect(() => parseEntry(interval, start)).toThrow(/^Invalid/)
})
