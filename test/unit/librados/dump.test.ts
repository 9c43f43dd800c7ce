// Export and import of a pool as a stream. No part of an object is lost, damaged input is refused, and an object that changes meanwhile is
// exported consistently or not at all.
import { expect, test } from 'vitest'
import { utf8 } from '../../../src/base/mod.ts'
import { exportObjects, type ImportOptions, importObjects, type RadosIoCtx } from '../../../src/librados/mod.ts'
import { TestCluster } from '../osd/harness.ts'

async function start(): Promise<{ cluster: TestCluster; io: RadosIoCtx }> {
  const cluster = new TestCluster(3, 3)
  await cluster.startAll()
  cluster.mon.createPool({ pgNum: 4, pgpNum: 4 })
  await cluster.waitClean()
  return { cluster, io: cluster.client().ioctx() }
}
async function taken(io: RadosIoCtx): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of exportObjects(io)) chunks.push(chunk)
  return Buffer.concat(chunks)
}
/** As a pipe cuts it. */
async function* inPieces(bytes: Uint8Array, size = 100_003): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
}
const give = (io: RadosIoCtx, bytes: Uint8Array, options: ImportOptions = {}): Promise<number> =>
  importObjects(io, inPieces(bytes), options)
/** Everything of every object. */
async function contents(io: RadosIoCtx): Promise<Map<string, string>> {
  const all = new Map<string, string>()
  for await (const { oid, namespace, locatorKey = '' } of io.list({ allNamespaces: true })) {
    const at = io.withNamespace(namespace).withLocatorKey(locatorKey)
    const omap: string[] = []
    for await (const [key, value] of at.omapEntries(oid)) omap.push(`${key}=${Buffer.from(value).toString('hex')}`)
    const attrs = [...(await at.getXattrs(oid))].map(([key, value]) => `${key}=${Buffer.from(value).toString('hex')}`)
    const [sum, { size, mtime }, header] = [await at.checksum(oid, 'xxhash64'), await at.stat(oid), await at.omapGetHeader(oid)]
    all.set(`${namespace}/${oid}/${locatorKey}`, [sum, size, mtime.getTime(), attrs, omap, Buffer.from(header).toString()].join(' '))
  }
  return all
}

async function fill(io: RadosIoCtx): Promise<void> {
  await io.writeFull('small', utf8('text'))
  await io.operate('empty', (op) => op.create())
  await io.write('large', new Uint8Array(9 << 20).fill(5), 3 << 20)
  await io.write('holes', utf8('end'), 20 << 20)
  await io.truncate('holes', 30 << 20)
  await io.withNamespace('n').withLocatorKey('k').writeFull('small', utf8('elsewhere'))
  const pairs = Array.from({ length: 2500 }, (_, i) => [`k${i}`, `v${i}`] as const)
  await io.operate(
    'index',
    (op) =>
      op
        .omapSetHeader(utf8('header'))
        .omapSet([['', 'none'], ...pairs])
        .setXattr('x', 'y'),
    {
      mtime: new Date(1_000_000),
    },
  )
}

test('what was exported is there again after an import, in the place of what was there', async () => {
  const { cluster, io } = await start()
  const story = async (): Promise<void> => {
    await fill(io)
    const before = await contents(io)
    const bytes = await taken(io)
    expect(bytes.length).toBeLessThan(10 << 20)
    await io.remove('large')
    await io.operate('small', (op) => op.append(utf8('more')).setXattr('old', 'x'))
    const changed = await contents(io)
    const kept: string[] = []
    const onObject: ImportOptions['onObject'] = ({ oid }, done) => void (done === 'skipped' && kept.push(oid))
    expect(await give(io, bytes, { dryRun: true, noOverwrite: true, onObject })).toBe(6)
    expect(kept).toHaveLength(5)
    expect(await contents(io)).toEqual(changed)
    await give(io, bytes, { noOverwrite: true })
    expect(Buffer.from(await io.read('small')).toString()).toBe('textmore')
    await give(io, bytes)
    expect(await contents(io)).toEqual(before)
  }
  await cluster.world.run(story(), 600_000)
})

test('an object that changes during the read is exported consistently, and a removed object is skipped', async () => {
  const { cluster, io } = await start()
  const story = async (): Promise<void> => {
    for (const name of ['changes', 'goes']) await io.writeFull(name, new Uint8Array(12 << 20).fill(1))
    const chunks: Uint8Array[] = []
    const seen = { changes: false, goes: false }
    for await (const chunk of exportObjects(io)) {
      chunks.push(chunk)
      const head = Buffer.from(chunk.subarray(0, 64)).toString('latin1')
      if (head.includes('changes') && !seen.changes) await io.writeFull('changes', new Uint8Array(10 << 20).fill(2))
      if (head.includes('goes') && !seen.goes) await io.remove('goes')
      seen.changes ||= head.includes('changes')
      seen.goes ||= head.includes('goes')
    }
    await io.remove('changes')
    for (const options of [{}, { noOverwrite: true }]) {
      expect(await give(io, Buffer.concat(chunks), options)).toBe(1)
      expect([...(await contents(io)).keys()]).toEqual(['/changes/'])
      expect(Buffer.compare(await io.read('changes'), new Uint8Array(10 << 20).fill(2))).toBe(0)
      await io.remove('changes')
    }
  }
  await cluster.world.run(story(), 600_000)
})

test('what is damaged, cut off or something else is refused', async () => {
  const { cluster, io } = await start()
  const story = async (): Promise<void> => {
    await io.operate('a', (op) => op.writeFull(utf8('text')).setXattr('x', 'y'), { mtime: new Date(1000) })
    const bytes = await taken(io)
    // The format: FORMATS.md.
    expect(Buffer.from(bytes).toString('latin1')).toMatch(/^sepiola rados export v1\n/)
    expect(Buffer.from(bytes.subarray(24)).toString('hex')).toMatchInlineSnapshot(
      `"1100000004000000483a73bddee730d408011201612a060a017812017942020004746578740700000000000000dc2261013ce622640803480450e807040000000000000090428553e87a6ac508045801"`,
    )
    for (let at = 0; at < bytes.length; at++) {
      const damaged = Uint8Array.from(bytes)
      damaged[at] = (damaged[at] as number) ^ 1
      await expect(give(io, damaged), `byte ${at}`).rejects.toMatchObject({ code: 'EINVAL' })
      await expect(give(io, bytes.subarray(0, at)), `${at} bytes`).rejects.toMatchObject({ code: 'EINVAL' })
    }
    expect(await give(io, bytes)).toBe(1)
  }
  await cluster.world.run(story(), 600_000)
})
