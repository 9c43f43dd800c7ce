// Objects whose names, namespaces, locator keys, xattrs and omap keys are no UTF-8, on whole OSDs.
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { decodeName, nameBytes } from '../../../../src/base/mod.ts'
import { exportObjects, importObjects, type ListedObject, type RadosIoCtx } from '../../../../src/librados/mod.ts'
import { shortKey } from '../../../../src/osd/disk/pg-store.ts'
import { edgeCaseKeys } from '../../../support/utf8-edge-cases.ts'
import { CID, cleanCluster, PG, type TestCluster } from '../harness.ts'

const keys = edgeCaseKeys(2, 12).map(decodeName)
const objects: ListedObject[] = [
  { namespace: '', oid: '\ufffd' },
  { namespace: '\0', oid: '\ufeff\0\udcff' },
  // One after the other, these two are the bytes of one character.
  { namespace: '\udcc3', oid: '\udca9' },
  // Names of the maximum length with the same hash, which look equal to code that turns an escape into U+FFFD.
  { namespace: '', oid: '\udc80'.repeat(2048), locatorKey: '\udcfe' },
  { namespace: '', oid: '\udc81'.repeat(2048), locatorKey: '\udcfe' },
]
const at = (io: RadosIoCtx, { namespace, locatorKey = '' }: ListedObject) => io.withNamespace(namespace).withLocatorKey(locatorKey)

async function expectAll(io: RadosIoCtx): Promise<void> {
  expect(new Set(await Array.fromAsync(io.list({ allNamespaces: true, pageSize: 1 })))).toEqual(new Set(objects))
  for (const object of objects) {
    const [data, attrs, page] = await at(io, object).operateRead(object.oid, (op) => op.read().getXattrs().omapGet())
    expect([decodeName(data), [...attrs.keys()], page.entries.map(([key]) => key)]).toEqual([object.oid, keys, keys])
  }
}
async function deepScrubErrors(cluster: TestCluster): Promise<number | undefined> {
  const { scrubber, core } = cluster.primaryOf(PG)!
  scrubber.request('deep-scrub')
  await cluster.world.run(() => scrubber.idle, 60_000)
  await cluster.world.run(100)
  return core.info.history.scrub?.deepErrors
}

test('they are replicated, copied, cloned, recovered, scrubbed, exported and removed', async () => {
  const cluster = await cleanCluster()
  const run = (story: () => Promise<void>) => cluster.world.run(story(), 60_000)
  const io = cluster.client().ioctx()
  const [first = 0] = cluster.acting()
  cluster.kill(first)
  await run(async () => {
    await io.omapSet(
      '\udcff',
      keys.map((key) => [key, 'v']),
    )
    for (const key of keys) await io.setXattr('\udcff', key, 'v')
    for (const object of objects) {
      await at(io, object).copyFrom(object.oid, io, '\udcff')
      await io.snapCreate(`s${objects.indexOf(object)}`)
      await at(io, object).writeFull(object.oid, nameBytes(object.oid))
    }
    await io.remove('\udcff')
  })
  for (const id of [...cluster.running.keys()]) cluster.kill(id)
  await cluster.startAll()
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
  expect(await deepScrubErrors(cluster)).toBe(0)
  await run(async () => {
    await expectAll(io)
    const exported = await Array.fromAsync(exportObjects(io))
    for (const object of objects) await at(io, object).remove(object.oid)
    expect(await Array.fromAsync(io.list({ allNamespaces: true }))).toEqual([])
    await importObjects(io, Readable.from(exported))
    await expectAll(io)
  })
})

test('a deep scrub sees that two copies differ in one such byte of a key', async () => {
  const cluster = await cleanCluster()
  const value = Uint8Array.of(1)
  await cluster.world.run(
    cluster
      .client()
      .ioctx()
      .omapSet('o', [['\udc80', value]]),
  )
  const place = { cid: CID, oid: { hash: cluster.mon.map.objectHash('o', ''), namespace: '', name: 'o', snap: 0 } }
  const { store } = cluster.running.get(cluster.acting()[1] as number)!
  await cluster.world.run(
    store.queueTransaction([
      { op: 'omapRm', ...place, keys: ['\udc80'] },
      { op: 'omapSet', ...place, pairs: [['\udc81', value]] },
    ]),
  )
  expect(await deepScrubErrors(cluster)).toBe(1)
})

test("long names that differ only in such bytes have keys of their own in a PG's records", () => {
  expect(new Set(['\udc80', '\udc81', '\ufffd'].map((unit) => shortKey(unit.repeat(600)))).size).toBe(3)
})
