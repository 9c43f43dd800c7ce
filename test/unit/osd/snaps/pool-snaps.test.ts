// Pool snapshots on a cluster of OSDs. They apply to every write regardless of the client's snap context. Also reads, rollback, trimming,
// and snapshot ids that the monitors never allocated.
import { expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { cleanCluster, codeOf, POOL, text } from '../harness.ts'

test('every write is under the pool’s snapshots, whatever its client says of others', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 2 })
  const io = cluster.client().ioctx()
  const other = cluster.client('client.other').ioctx()
  const story = async (): Promise<void> => {
    await io.operate('a', (op) =>
      op
        .writeFull(utf8('one'))
        .setXattr('x', '1')
        .omapSet([['k', '1']]),
    )
    const first = await io.snapCreate('first')
    expect(io.snapList().map(({ id, name }) => ({ id, name }))).toEqual([{ id: first, name: 'first' }])
    // From a client that knows nothing of snapshots, and from a client that invents some.
    await other.operate('a', (op) => op.writeFull(utf8('two')).setXattr('x', '2'))
    await other.withSnapContext({ seq: 99, snaps: [99, 50] }).append('a', utf8('+'))
    const second = await io.snapCreate('second')
    await other.remove('a')
    await other.writeFull('b', utf8('after both'))

    const at = (name: string) => io.withSnap(io.snapLookup(name))
    expect(text(await at('first').read('a'))).toBe('one')
    expect(text(await at('first').getXattr('a', 'x'))).toBe('1')
    expect([...(await at('first').omapGetByKeys('a', ['k'])).keys()]).toEqual(['k'])
    expect(text(await at('second').read('a'))).toBe('two+')
    expect(await codeOf(io.read('a'))).toBe('ENOENT')
    expect(await codeOf(at('second').read('b'))).toBe('ENOENT')
    expect((await io.listSnaps('a')).clones.map(({ id, snaps }) => ({ id, snaps }))).toEqual([
      { id: first, snaps: [first] },
      { id: second, snaps: [second] },
    ])
    expect(await codeOf((async () => io.snapLookup('third'))())).toBe('ENOENT')

    await io.snapRollback('a', 'first')
    expect(text(await io.read('a'))).toBe('one')
    await io.snapRollback('b', 'second')
    expect(await codeOf(io.read('b'))).toBe('ENOENT')
    await io.snapRemove('first')
    expect(await codeOf(io.snapRollback('a', 'first'))).toBe('ENOENT')
    expect(await codeOf(io.withSnap(first).read('a'))).toBe('ENOENT')
    expect(text(await at('second').read('a'))).toBe('two+')
    expect(await codeOf(io.snapRemove('first'))).toBe('ENOENT')
  }
  await cluster.world.run(story(), 60_000)
  await cluster.world.run(() => (cluster.mon.map.pools.get(POOL)?.removedSnaps ?? []).length === 0, 60_000)
  expect((await cluster.world.run(io.listSnaps('a'), 1000)).clones).toHaveLength(1)
  expect(await cluster.differences()).toEqual([])
})

test('snapshots that the monitors never allocated are refused; an OSD fetches a map for a snapshot that is newer than its own', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 2 })
  const client = cluster.client()
  const io = client.ioctx()
  const story = async (): Promise<void> => {
    await io.writeFull('a', utf8('one'))
    expect(await codeOf(io.withSnapContext({ seq: 7, snaps: [7] }).writeFull('a', utf8('never')))).toBe('EINVAL')
    expect(await codeOf(io.rollback('a', 7))).toBe('EINVAL')
    expect(text(await io.read('a'))).toBe('one')
    const snap = await io.createSelfManagedSnap()
    await io.withSnapContext({ seq: snap, snaps: [snap] }).writeFull('a', utf8('two'))
    expect(text(await io.withSnap(snap).read('a'))).toBe('one')

    // Later writes stay queued after the write that waits for the map. Neither the OSDs nor the client receive the map.
    client.frozen = true
    for (let id = 0; id < 3; id++) cluster.mon.cut.add(`osd.${id}`)
    cluster.mon.editSnaps(({ snapSeq }) => ({ snapSeq: snapSeq + 1 }))
    const committed = (): boolean => cluster.mon.map.pools.get(POOL)?.snapSeq === snap + 1
    while (!committed()) await new Promise<void>((done) => cluster.world.scheduler.after(10, undefined, 'world', () => done()))
    const order: string[] = []
    const known = io.withSnapContext({ seq: snap, snaps: [snap] })
    const newer = io.withSnapContext({ seq: snap + 1, snaps: [snap + 1, snap] })
    const writes = [
      newer.append('a', utf8('3')).then(() => order.push('newer')),
      known.append('a', utf8('4')).then(() => order.push('known')),
    ]
    await new Promise<void>((done) => cluster.world.scheduler.after(50, undefined, 'world', () => done()))
    expect(order).toEqual([])
    cluster.heal()
    await Promise.all(writes)
    expect(order).toEqual(['newer', 'known'])
    expect(text(await io.read('a'))).toBe('two34')
    expect(text(await io.withSnap(snap + 1).read('a'))).toBe('two')
  }
  await cluster.world.run(story(), 60_000)
  expect(await cluster.differences()).toEqual([])
})

test('clones of pool snapshots survive members that come and go', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 2 })
  const io = cluster.client().ioctx()
  const names = Array.from({ length: 12 }, (_, i) => `o${i}`)
  const writeAll = async (value: string): Promise<void> => {
    for (const name of names) await io.writeFull(name, utf8(value + name))
  }
  await cluster.world.run(writeAll('1'), 60_000)
  const first = await cluster.world.run(io.snapCreate('first'), 60_000)
  cluster.kill(2)
  await cluster.world.run(writeAll('2'), 60_000)
  await cluster.world.run(io.snapCreate('second'), 60_000)
  await cluster.world.run(writeAll('3'), 60_000)
  await cluster.start(2)
  await cluster.waitClean()
  await cluster.world.run(io.snapRemove('second'), 60_000)
  cluster.kill(0)
  const readAll = async (): Promise<void> => {
    for (const name of names) {
      expect(text(await io.withSnap(first).read(name))).toBe(`1${name}`)
      expect(text(await io.read(name))).toBe(`3${name}`)
    }
  }
  await cluster.world.run(readAll(), 60_000)
  await cluster.start(0)
  await cluster.waitClean()
  await cluster.world.run(() => (cluster.mon.map.pools.get(POOL)?.removedSnaps ?? []).length === 0, 60_000)
  expect(await cluster.differences()).toEqual([])
})
