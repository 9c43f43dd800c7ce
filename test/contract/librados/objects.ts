// The contract of data, xattrs, omaps, compound operations and listings.
import { expect, test } from 'vitest'
import { crc32c, packPairs, unpackPairs, utf8, xxh32, xxh64 } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/random.ts'
import { exportObjects, importObjects, type ListedObject, striped } from '../../../src/librados/mod.ts'
import { codeOf, type Scene, textOf, textPairs } from './scene.ts'

const namesOf = async (listing: AsyncIterable<ListedObject>): Promise<string[]> => (await Array.fromAsync(listing)).map(({ oid }) => oid)

export function objectContract(scene: Scene): void {
  test('writes change the data as documented, and each gives a higher version', async () => {
    const { io } = scene
    let last = 0
    for (const [write, content] of [
      [() => io.write('a', utf8('cd'), 2), '\0\0cd'],
      [() => io.writeFull('a', [utf8('ab'), utf8('c')]), 'abc'],
      [() => io.append('a', utf8('def')), 'abcdef'],
      [() => io.zero('a', 1, 2), 'a\0\0def'],
      [() => io.writeSame('a', utf8('xy'), 4, 4), 'a\0\0dxyxy'],
      [() => io.truncate('a', 1), 'a'],
      [() => io.truncate('a', 3), 'a\0\0'],
    ] as const) {
      const { version } = await write()
      expect(version).toBeGreaterThan(last)
      expect([await textOf(io.read('a')), io.lastVersion]).toEqual([content, version])
      expect(await io.stat('a')).toMatchObject({ size: content.length, version })
      last = version
    }
  })

  test('empty writes and empty ranges change no data', async () => {
    const { io } = scene
    await io.writeFull('a', utf8('abcd'))
    await Promise.all([io.zero('a', 1, 0), io.write('a', new Uint8Array(0), 100), io.append('a', []), io.write('new', [], 100)])
    expect([await textOf(io.read('a')), await textOf(io.read('new'))]).toEqual(['abcd', ''])
  })

  test('reads return the part of the range that exists', async () => {
    const { io } = scene
    await io.writeFull('a', utf8('abcd'))
    const ranges = [{ offset: 1 }, { offset: 1, length: 2 }, { offset: 3, length: 9 }, { offset: 9 }, { length: 0 }]
    expect(await Promise.all(ranges.map((range) => textOf(io.read('a', range))))).toEqual(['bcd', 'bc', 'd', '', ''])
    await io.write('a', utf8('end'), 1 << 20)
    const { extents, data } = await io.sparseRead('a', { offset: 1 << 20 })
    expect([extents, data]).toEqual([[{ offset: 1 << 20, length: 3 }], utf8('end')])
  })

  test('a large object is returned intact', async () => {
    const data = Buffer.alloc((8 << 20) + 1, new SimRandom(1).bytes(4099))
    await scene.io.writeFull('a', data)
    expect(data.equals(await scene.otherIo.read('a'))).toBe(true)
  })

  test('calls on an absent object fail with ENOENT', async () => {
    const { io } = scene
    await io.writeFull('a', utf8('x'))
    await io.remove('a')
    const calls = [io.read('a'), io.stat('a'), io.remove('a'), io.getXattrs('a'), io.rmXattr('a', 'x'), io.omapGet('a'), io.omapClear('a')]
    for (const code of await Promise.all([...calls, io.listSnaps('a'), io.listWatchers('a'), io.notify('a')].map(codeOf)))
      expect(code).toBe('ENOENT')
    expect(await codeOf(io.write('a', utf8('x'), 2 ** 40))).toBe('EFBIG')
  })

  test('concurrent calls on one object take effect in their order', async () => {
    const { io } = scene
    const calls = Array.from({ length: 50 }, (_, i) => Promise.all([io.append('a', Uint8Array.of(i)), io.stat('a')]))
    expect((await Promise.all(calls)).map(([, { size }]) => size - 1)).toEqual([...(await io.read('a'))])
    const pending = io.append('a', utf8('x'))
    await io.flush()
    expect((await scene.otherIo.stat('a')).size).toBe(51)
    await pending
  })

  test('a write can set the modification time, and an allocation hint creates the object', async () => {
    const { io } = scene
    const mtime = new Date('2020-02-03T04:05:06.789Z')
    await io.setAllocHint('a', { expectedObjectSize: 4 << 20, expectedWriteSize: 4096 })
    await io.operate('a', (op) => op.assertExists().create(), { mtime })
    expect(await io.stat('a')).toMatchObject({ size: 0, mtime })
  })

  test('checksums are computed for each chunk', async () => {
    const { io } = scene
    const data = utf8('abcdefgh')
    await io.writeFull('a', data)
    expect(await io.checksum('a', 'crc32c')).toEqual([BigInt(~crc32c(data) >>> 0)])
    expect(await io.checksum('a', 'xxhash64', { init: 7n })).toEqual([xxh64(data, 7n)])
    const halves = [data.subarray(0, 4), data.subarray(4)].map((half) => BigInt(xxh32(half, 0)))
    expect(await io.checksum('a', 'xxhash32', { length: 8, chunkSize: 4 })).toEqual(halves)
    expect(await codeOf(io.checksum('a', 'crc32c', { length: 8, chunkSize: 3 }))).toBe('EINVAL')
  })

  test('xattrs are set, read and removed, and survive writeFull', async () => {
    const { io } = scene
    await Promise.all([io.setXattr('a', 'é', '1'), io.setXattr('a', 'b', ''), io.setXattr('a', 'gone', '3'), io.rmXattr('a', 'gone')])
    await io.writeFull('a', utf8('x'))
    expect(textPairs(await io.getXattrs('a'))).toEqual(['b=', 'é=1'])
    expect([await textOf(io.getXattr('a', 'é')), await codeOf(io.getXattr('a', 'gone'))]).toEqual(['1', 'ENODATA'])
  })

  test('an omap is read in pages, in the order of bytes', async () => {
    const { io } = scene
    const keys = Array.from({ length: 2500 }, (_, i) => `k${String(i).padStart(4, '0')}`)
    const all = ['a', ...keys, 'é', '\udcff']
    await io.omapSet('a', all.map((key) => [key, 'v'] as const).reverse())
    expect((await Array.fromAsync(io.omapEntries('a'))).map(([key]) => key)).toEqual(all)
    const page = await io.omapGet('a', { after: 'k0010', prefix: 'k001', max: 2 })
    expect([textPairs(page.entries), page.more]).toEqual([['k0011=v', 'k0012=v'], true])
    expect(await io.omapGetKeys('a', { after: 'k2497', prefix: 'k' })).toEqual({ keys: ['k2498', 'k2499'], more: false })
    for (const range of [{}, { after: 'k0010', max: 3 }, { prefix: 'é' }, { after: 'k2498' }, { prefix: 'z' }]) {
      const [{ entries, more }, packed] = await io.operateRead('a', (op) => op.omapGet(range).omapGetPacked(range))
      expect([Buffer.from(packed.bytes).equals(packPairs(entries)), packed.more]).toEqual([true, more])
    }
    // Only Sepiola's own protocol omits the other keys of the group 'k24'.
    const [groups] = await io.operateRead('a', (op) => op.omapGetGroups({ after: 'k2398', prefix: 'k2' }, '4'))
    expect([['k2399', 'k2400'], keys.slice(2399)]).toContainEqual(unpackPairs(groups.bytes).map(([key]) => key))
    expect(textPairs(await io.omapGetByKeys('a', ['é', 'absent', 'a']))).toEqual(['a=v', 'é=v'])
  })

  test('omap keys are removed by name, by range and with the header', async () => {
    const { io } = scene
    await io.operate('a', (op) => op.omapSet([...'abcde'].map((key) => [key, ''])))
    await Promise.all([io.omapSetHeader('a', utf8('head')), io.omapRmKeys('a', ['a', 'z']), io.omapRmRange('a', 'c', 'e')])
    expect([(await io.omapGetKeys('a')).keys, await textOf(io.omapGetHeader('a'))]).toEqual([['b', 'e'], 'head'])
    await io.omapClear('a')
    expect([(await io.omapGetKeys('a')).keys, await textOf(io.omapGetHeader('a'))]).toEqual([[], ''])
  })

  test('a guard that does not hold cancels the whole operation', async () => {
    const { io } = scene
    await io.operate('a', (op) => op.create())
    const { version } = await io.operate('a', (op) =>
      op
        .writeFull(utf8('abcd'))
        .setXattr('n', '10')
        .omapSet([['k', 'm']]),
    )
    const guarded = (guard: Parameters<typeof io.operate>[1]): Promise<string> =>
      codeOf(io.operate('a', (op) => [guard(op), op.append(utf8('+'))]))
    const failures = await Promise.all([
      guarded((op) => op.create({ exclusive: true })),
      guarded((op) => op.assertVersion(version - 1)),
      guarded((op) => op.assertVersion(version + 1)),
      guarded((op) => op.cmpXattr('n', 'lt', 9)),
      guarded((op) => op.cmpXattr('n', 'gt', '9')),
      guarded((op) => op.omapCmp('k', 'lt', 'a')),
      guarded((op) => op.setXattr('n', '0').cmpExt(utf8('x'), 0)),
    ])
    expect(failures).toEqual(['EEXIST', 'ERANGE', 'EOVERFLOW', 'ECANCELED', 'ECANCELED', 'ECANCELED', 'ECANCELED'])
    await expect(io.cmpExt('a', utf8('bcX'), 1)).rejects.toMatchObject({ code: 'ECANCELED', mismatchOffset: 2 })
    const holding = guarded((op) => op.assertVersion(version).cmpXattr('n', 'gt', 9).omapCmp('k', 'gt', 'a').cmpExt(utf8('d\0'), 3))
    expect([await holding, await textOf(io.read('a'))]).toEqual(['ok', 'abcd+'])
  })

  test('a step that may fail reports its error, and the operation continues', async () => {
    const { io } = scene
    await io.operate('a', (op) => op.remove().flags('failok').writeFull(utf8('abc')))
    const [missing, data] = await io.operateRead('a', (op) => op.getXattr('absent').flags('failok').read(1))
    expect([missing, data]).toMatchObject([{ code: 'ENODATA' }, utf8('bc')])
  })

  test('a copy replaces data, xattrs and omap, also from another pool', async () => {
    const { io } = scene
    const source = await scene.newPool('source')
    const { version } = await source.operate('a', (op) =>
      op
        .writeFull(utf8('new'))
        .setXattr('x', '1')
        .omapSet([['k', '2']]),
    )
    await io.operate('b', (op) =>
      op
        .writeFull(utf8('older'))
        .setXattr('old', '')
        .omapSet([['old', '']]),
    )
    expect(await codeOf(io.copyFrom('b', source, 'a', { version: version + 1 }))).toBe('EOVERFLOW')
    expect(await codeOf(io.copyFrom('b', source, 'absent'))).toBe('ENOENT')
    await io.copyFrom('b', source, 'a', { version })
    const [data, xattrs, { entries }] = await io.operateRead('b', (op) => op.read().getXattrs().omapGet())
    expect([data, textPairs(xattrs), textPairs(entries)]).toEqual([utf8('new'), ['x=1'], ['k=2']])
  })

  test('a class method returns its output, and an unknown method fails', async () => {
    const { io } = scene
    await io.writeFull('a', utf8('x'))
    expect(await textOf(io.exec('a', 'hello', 'say_hello', utf8('you')))).toBe('Hello, you!')
    expect(await io.operateRead('a', (op) => op.exec('hello', 'say_hello'))).toEqual([utf8('Hello, world!')])
    await io.exec('b', 'hello', 'record_hello', utf8('me'))
    expect([await textOf(io.read('b')), await codeOf(io.exec('a', 'hello', 'absent'))]).toEqual(['Hello, me!', 'EOPNOTSUPP'])
  })

  test('listings return each object once: whole, in pages, in slices and by PG', async () => {
    const { io } = scene
    const names = [...Array.from({ length: 60 }, (_, i) => `o${i}`), 'é\udcff', 'a/b c', 'n'.repeat(2048)].sort()
    await Promise.all(names.map((name) => io.writeFull(name, [])))
    const whole = await namesOf(io.list())
    expect(whole.toSorted()).toEqual(names)
    expect(await namesOf(io.list({ pageSize: 7 }))).toEqual(whole)
    const all = { start: io.listBegin, end: io.listEnd }
    for (const ranges of [[0, 1, 2].map((n) => io.listSlice(all, n, 3)), [0, 1, 2, 3].map((seed) => io.listRangeOfPg(seed))]) {
      const parts = await Promise.all(ranges.map(({ start, end }) => namesOf(io.list({ cursor: start, end, pageSize: 5 }))))
      expect(parts.flat().sort()).toEqual(names)
    }
    const { objects, cursor } = await io.listPage({ pageSize: 3 })
    expect([...objects.map(({ oid }) => oid), ...(await namesOf(scene.otherIo.list({ cursor })))]).toEqual(whole)
  })

  test('namespaces and locator keys separate objects of the same name', async () => {
    const io = await scene.newPool('separate')
    const handles = [io, io.withNamespace('n'), io.withLocatorKey('key')]
    await Promise.all(handles.map((handle, i) => handle.writeFull('a', utf8(String(i)))))
    expect(await Promise.all(handles.map((handle) => textOf(handle.read('a'))))).toEqual(['0', '1', '2'])
    const listed = await Array.fromAsync(io.list({ allNamespaces: true }))
    expect(listed.map(({ oid, namespace, locatorKey = '' }) => `${namespace}/${locatorKey}/${oid}`).sort()).toEqual([
      '//a',
      '/key/a',
      'n//a',
    ])
  })

  test('an export is imported with data, xattrs and omap', async () => {
    const { io } = scene
    await io.operate('a', (op) =>
      op
        .writeFull(utf8('data'))
        .setXattr('x', '1')
        .omapSet([['k', '2']]),
    )
    const target = await scene.newPool('imported')
    await importObjects(target, exportObjects(io))
    const [data, xattrs, { entries }] = await target.withNamespace(io.namespace).operateRead('a', (op) => op.read().getXattrs().omapGet())
    expect([data, textPairs(xattrs), textPairs(entries)]).toEqual([utf8('data'), ['x=1'], ['k=2']])
  })

  test('a striped object is written, extended, truncated and removed', async () => {
    const big = striped(scene.io, { objectSize: 131_072, stripeUnit: 65_536, stripeCount: 2 })
    const data = new SimRandom(2).bytes(300_000)
    await big.writeFull('a', data.subarray(0, 200_000))
    await big.append('a', data.subarray(200_000))
    expect(Buffer.compare(await big.read('a'), data)).toBe(0)
    await big.truncate('a', 70_000)
    expect(Buffer.compare(await big.read('a'), data.subarray(0, 70_000))).toBe(0)
    expect([await Array.fromAsync(big.list()), (await big.stat('a')).size]).toEqual([['a'], 70_000])
    await big.remove('a')
    expect(await namesOf(scene.io.list())).toEqual([])
  })
}
