// Every reader of an image, against everything that can disappear beneath it. A reader returns what was written, or fails.

import { isDeepStrictEqual } from 'node:util'
import { beforeAll, expect, test, vi } from 'vitest'
import { range, silentLogger } from '../../../src/base/mod.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'
import { rbdTool } from '../../../src/cli/rbd/tool.ts'
import type { IoCtx, Protocol, Rados } from '../../../src/librados/mod.ts'
import { ImageState } from '../../../src/migrate/clusters/images/state.ts'
import { type CreateOptions, Image, RBD, startNbd } from '../../../src/rbd/mod.ts'
import { lookUpTrashed, readHeader, setTrashed, TRASH } from '../../../src/rbd/stored.ts'
import { sessionOf } from '../../support/cli-session.ts'
import { withImage } from '../../support/migration-world.ts'
import { NbdClient } from '../../support/nbd-client.ts'
import { sampled } from '../../support/size.ts'
import { drained, inPieces, MOMENTS, PROTOCOLS, sparseContent, useSite } from './site.ts'

const OBJECT = 4096
const { bytes: CONTENT, written } = sparseContent(OBJECT)
const SIZE = CONTENT.length
const DATA = /^rbd_data\./

const site = useSite({})
const clients = {} as Record<Protocol, { readOnly: Rados; full: Rados }>
let io: IoCtx
beforeAll(async () => {
  await site.admin.createPool('rbd', { pgNum: 1 })
  io = await site.admin.openPool('rbd')
  for (const protocol of PROTOCOLS)
    clients[protocol] = { readOnly: await site.connect(protocol, 'profile rbd-read-only'), full: await site.connect(protocol) }
})

/** Creates an image with the content. */
async function filled(pool: IoCtx, options: CreateOptions = {}, snapshot?: string): Promise<string> {
  const name = site.newName()
  await RBD.create(pool, name, SIZE, { order: Math.log2(OBJECT), ...options })
  await withImage(pool, name, async (image) => {
    await Promise.all(written.map((at) => image.write(at, CONTENT.subarray(at, at + OBJECT))))
    if (snapshot) await image.createSnapshot(snapshot)
  })
  return name
}
async function cloned(pool: IoCtx, parent: string): Promise<string> {
  const name = site.newName()
  await RBD.clone(pool, parent, 's', io, name, { cloneFormat: 2 })
  return name
}
const removeSnapshot = (name: string) => withImage(io, name, (image) => image.removeSnapshot('s'))
async function flattenAndRemove(clone: string, parent: string): Promise<void> {
  await withImage(io, clone, (image) => image.flatten())
  await removeSnapshot(parent)
  await RBD.remove(io, parent)
}
/** Removes the data, and stops before the header. */
async function removePartly(name: string, pool = io): Promise<void> {
  const onProgress = (done: number): void => {
    if (done >= written.length) throw new Error('interrupted')
  }
  await expect(RBD.remove(pool, name, { onProgress })).rejects.toThrow('interrupted')
}

interface Subject {
  readonly name: string
  readonly pool?: string
  readonly snapshot?: string
  disappear(): Promise<unknown>
}
interface Scenario {
  /** A read-only key holds no watch. Only such a reader lets an image be removed. */
  readonly keys: readonly ('readOnly' | 'full')[]
  /** The data is still there afterwards, so a reader of the content must succeed. */
  readonly survives?: true
  make(): Promise<Subject>
}
const BOTH = ['readOnly', 'full'] as const
const removal = (options: CreateOptions, remove: (name: string) => Promise<unknown>): Scenario => ({
  keys: ['readOnly'],
  async make() {
    const name = await filled(io, options)
    return { name, disappear: () => remove(name) }
  },
})
const scenarios: Record<string, Scenario> = {
  'the image': removal({}, (name) => RBD.remove(io, name)),
  'the image, which has no object map,': removal({ features: ['layering'] }, (name) => RBD.remove(io, name)),
  'the image, through the trash,': removal({}, async (name) => RBD.trash.remove(io, await RBD.trash.move(io, name))),
  'the data of an interrupted removal': removal({}, removePartly),
  'the end of the image': removal({}, (name) => withImage(io, name, (image) => image.resize(OBJECT + 1))),
  'the later objects of the image': removal({}, (name) => withImage(io, name, (image) => image.resize(OBJECT))),
  'the pool': {
    keys: BOTH,
    async make() {
      const pool = await site.newPool()
      return { pool, name: await filled(await site.admin.openPool(pool)), disappear: () => site.admin.deletePool(pool) }
    },
  },
  'the data pool': {
    keys: BOTH,
    async make() {
      const dataPool = await site.newPool()
      return { name: await filled(io, { dataPool }), disappear: () => site.admin.deletePool(dataPool) }
    },
  },
  'the snapshot': {
    keys: BOTH,
    async make() {
      const name = await filled(io, {}, 's')
      await withImage(io, name, (image) => image.write(0, Buffer.alloc(SIZE, 1)))
      return { name, snapshot: 's', disappear: () => removeSnapshot(name) }
    },
  },
  "the clone that hid its parent's data": {
    keys: ['readOnly'],
    async make() {
      const parent = await filled(io)
      await withImage(io, parent, (image) => image.write(0, Buffer.alloc(6 * OBJECT, 1)).then(() => image.createSnapshot('s')))
      const name = await cloned(io, parent)
      await withImage(io, name, (image) => image.write(0, CONTENT.subarray(0, 6 * OBJECT)))
      return { name, disappear: () => RBD.remove(io, name) }
    },
  },
  "the parent's pool": {
    keys: BOTH,
    async make() {
      const pool = await site.admin.openPool(await site.newPool())
      return { name: await cloned(pool, await filled(pool, {}, 's')), disappear: () => site.admin.deletePool(pool.poolName) }
    },
  },
  'the parent, after a flatten,': {
    keys: BOTH,
    survives: true,
    async make() {
      const parent = await filled(io, {}, 's')
      const name = await cloned(io, parent)
      return { name, disappear: () => flattenAndRemove(name, parent) }
    },
  },
  'the grandparent, after a flatten,': {
    keys: BOTH,
    survives: true,
    async make() {
      const grandparent = await filled(io, {}, 's')
      const parent = await cloned(io, grandparent)
      await withImage(io, parent, (image) => image.createSnapshot('s'))
      return { name: await cloned(io, parent), disappear: () => flattenAndRemove(parent, grandparent) }
    },
  },
}

async function overNbd(image: Image): Promise<Buffer> {
  const exports = { list: async () => [], open: async () => image }
  const server = await startNbd({ env: site.admin.env, exports, listen: [{ host: '127.0.0.1', port: 0 }], log: silentLogger })
  const client = await NbdClient.connect(server.addresses[0] as { port: number })
  try {
    await client.go('image')
    return await client.read(0, SIZE).catch((error) => Promise.reject(Object.assign(error, { code: 'EIO' })))
  } finally {
    client.socket.destroy()
    await server.stop()
  }
}
async function asMigration({ session }: Image): Promise<Buffer> {
  const state = await ImageState.open(
    session.io,
    await readHeader(session.io, session.id),
    session.snapId ? session.snap(session.snapId) : undefined,
  )
  return inPieces(SIZE, OBJECT, async (at) => (await state.read(at / OBJECT)).data ?? Buffer.alloc(OBJECT))
}

async function viaDiff(image: Image): Promise<Buffer> {
  const content = Buffer.alloc(SIZE)
  const stream = await drained(image.diffReadable({ version: 2 }))
  // After the banner, a record has a tag and a length. A data record continues with its offset and length.
  for (let at = 'rbd diff v2\n'.length; at < stream.length - 1; ) {
    const end = at + 9 + Number(stream.readBigUInt64LE(at + 1))
    if (stream.toString('latin1', at, at + 1) === 'w') stream.copy(content, Number(stream.readBigUInt64LE(at + 9)), at + 25, end)
    at = end
  }
  return content
}

type Reader = (image: Image, subject: Subject) => Promise<unknown>
const contentReaders: Record<string, Reader> = {
  'one read': async (image) => Buffer.from(await image.read(0, SIZE)),
  'small reads': (image) => inPieces(SIZE, OBJECT, (at, length) => image.read(at, length)),
  'a raw export': (image) => drained(image.readable()),
  'an exported diff': viaDiff,
  'an NBD client': overNbd,
  'a migration': asMigration,
}
/** These must return what they returned while everything existed. */
const otherReaders: Record<string, Reader> = {
  'the block status': (image) => image.blockStatus(0, SIZE),
  'a diff': (image) => Array.fromAsync(image.diffIterate()),
  'an export with snapshots': (image) => drained(image.exportReadable()),
  du: ({ session }, { name, snapshot }) => RBD.usage(session.io, name, { snapshot, exact: true }),
}

const rows = Object.entries(scenarios).flatMap(([what, scenario]) =>
  Object.entries({ ...contentReaders, ...(!scenario.survives && otherReaders) })
    // The usage of a clone that has no objects of its own takes no request for a data object.
    .filter(([reader]) => reader !== 'du' || what !== "the parent's pool")
    // A migration and `du` read the header again, so they correctly see the smaller image.
    .filter(([reader]) => !what.endsWith('of the image') || (reader !== 'a migration' && reader !== 'du'))
    .flatMap(([reader, read]) =>
      scenario.keys.flatMap((key) =>
        MOMENTS.flatMap((moment) => PROTOCOLS.map((protocol) => ({ what, scenario, reader, read, key, moment, protocol }))),
      ),
    ),
)

test.each(sampled(rows, 11))('$reader ($key key, $protocol): $what disappears $moment', async (row) => {
  const { scenario, reader, read, key, moment, protocol } = row
  const subject = await scenario.make()
  const rados = clients[protocol][key]
  await rados.waitForLatestOsdMap()
  const pool = await rados.openPool(subject.pool ?? 'rbd')
  await using image = await Image.open(pool, subject.name, { readOnly: true, snapshot: subject.snapshot })
  const expected = reader in contentReaders ? CONTENT : await read(image, subject)
  const outcome = await site.outcome(moment, DATA, () => read(image, subject), subject.disappear)
  if (outcome !== undefined || scenario.survives) expect(isDeepStrictEqual(outcome, expected), 'the result is what was written').toBe(true)
})

const copiers: Record<string, (image: Image) => Promise<unknown>> = {
  'a flatten': (image) => image.flatten(),
  'a copy-up': (image) => image.write(OBJECT, CONTENT.subarray(OBJECT, OBJECT + 1)),
}
test.each(Object.entries(copiers).flatMap(([copier, copy]) => PROTOCOLS.map((protocol) => ({ copier, copy, protocol }))))(
  "$copier ($protocol) fails once the parent's pool is gone",
  async ({ copy, protocol }) => {
    const subject = await (scenarios["the parent's pool"] as Scenario).make()
    await clients[protocol].full.waitForLatestOsdMap()
    await using image = await Image.open(await clients[protocol].full.openPool('rbd'), subject.name)
    await image.write(7 * OBJECT, Buffer.alloc(1))
    await subject.disappear()
    await expect(copy(image)).rejects.toMatchObject({ code: 'ENOENT' })
  },
)

test('a diff fails if its starting snapshot disappears, and does not omit a discard', async () => {
  const name = await filled(io, { features: ['layering'] }, 's')
  await withImage(io, name, (image) => image.discard(0, SIZE))
  await using image = await Image.open(await clients.sepiola.full.openPool('rbd'), name)
  const diff = () => Array.fromAsync(image.diffIterate({ fromSnapshot: 's' }))
  const trim = async (): Promise<void> => {
    await removeSnapshot(name)
    await expect.poll(() => io.listSnaps(image.session.view.oid(5)).catch(() => 'trimmed')).toBe('trimmed')
  }
  expect(await site.outcome('between its pieces', DATA, diff, trim)).toBeUndefined()
})

test('an image whose removal was interrupted reads no zeros when it is opened again, and can be removed', async () => {
  const name = await filled(io, { features: ['layering'] })
  await removePartly(name)
  await withImage(io, name, (image) => expect(image.read(0, SIZE)).rejects.toThrow('its removal has begun'))
  await withImage(io, name, (image) => expect(image.createSnapshot('s')).rejects.toThrow('its removal has begun'))
  await RBD.remove(io, name)
  expect((await RBD.list(io)).filter((image) => image.name === name)).toEqual([])
})

test("a removal through the trash, as librbd's, is no hole either", async () => {
  const name = await filled(io, { features: ['layering'] })
  await using image = await Image.open(await clients.sepiola.readOnly.openPool('rbd'), name, { readOnly: true })
  const entry = await lookUpTrashed(io, await RBD.trash.move(io, name))
  expect(Buffer.from(await image.read(0, SIZE))).toEqual(CONTENT)
  await setTrashed(io, { ...entry, source: 'removing' })
  await expect(image.read(0, SIZE)).rejects.toThrow('its removal has begun')
})

test('a damaged trash neither blocks an intact image nor hides a removal', async () => {
  const pool = await site.admin.openPool(await site.newPool())
  const [removed, renamed, intact] = [await filled(pool), await filled(pool), await filled(pool)]
  await pool.omapSet(
    TRASH,
    (await RBD.list(pool)).map(({ id }) => [`id_${id}`, Buffer.from('damaged')] as const),
  )
  await removePartly(removed, pool)
  await clients.sepiola.readOnly.waitForLatestOsdMap()
  const reader = await clients.sepiola.readOnly.openPool(pool.poolName)
  const read = async (name: string, meanwhile?: () => Promise<unknown>): Promise<Buffer> => {
    await using image = await Image.open(reader, name, { readOnly: true })
    await meanwhile?.()
    return Buffer.from(await image.read(0, SIZE))
  }
  expect(await read(intact)).toEqual(CONTENT)
  await expect(read(removed)).rejects.toThrow('its removal has begun')
  await expect(read(renamed, () => RBD.rename(pool, renamed, 'other'))).rejects.toMatchObject({ code: 'EIO' })
})

test('a key for a single image reads its holes, and sees its removal', async () => {
  const name = await filled(io, { features: ['layering'] })
  const { id } = (await RBD.list(io)).find((image) => image.name === name)!
  const caps = [`rbd_id.${name}`, `rbd_header.${id}`, `rbd_data.${id}`].map((prefix) => `allow rx pool=rbd object_prefix ${prefix}`)
  await using image = await Image.open(await (await site.connect('sepiola', caps.join(', '))).openPool('rbd'), name, { readOnly: true })
  expect(Buffer.from(await image.read(0, SIZE))).toEqual(CONTENT)
  await removePartly(name)
  await expect(image.read(0, SIZE)).rejects.toThrow('its removal has begun')
})

test('a key that may not read the trash reads no zeros once the image has lost its name', async () => {
  const name = await filled(io, { features: ['layering'] })
  const { id } = (await RBD.list(io)).find((image) => image.name === name)!
  const caps = [`rbd_id.${name}`, `rbd_header.${id}`, `rbd_data.${id}`].map((prefix) => `allow rx pool=rbd object_prefix ${prefix}`)
  await using image = await Image.open(await (await site.connect('sepiola', caps.join(', '))).openPool('rbd'), name, { readOnly: true })
  await setTrashed(io, { ...(await lookUpTrashed(io, await RBD.trash.move(io, name))), source: 'removing' })
  await io.remove(image.session.view.oid(0))
  await expect(image.read(0, OBJECT)).rejects.toMatchObject({ code: 'EPERM', message: expect.stringContaining('may be being removed') })
})

test('a reader without a watch reads no zeros beyond the end of a shrunk image, and still reads the rest', async () => {
  const name = await filled(io)
  await using image = await Image.open(await clients.sepiola.readOnly.openPool('rbd'), name, { readOnly: true })
  const end = 3 * OBJECT + 100
  await withImage(io, name, (other) => other.resize(end))
  const beyond = [() => image.read(3 * OBJECT, OBJECT), () => image.read(4 * OBJECT, 1), () => image.blockStatus(0, SIZE)]
  for (const read of [...beyond, () => drained(image.readable())]) await expect(read()).rejects.toThrow(`shrunk to ${end} bytes`)
  expect(Buffer.from(await image.read(0, end))).toEqual(CONTENT.subarray(0, end))
  await withImage(io, name, (other) => other.resize(SIZE).then(() => other.write(4 * OBJECT, Buffer.from('x'))))
  expect(String(Buffer.from(await image.read(4 * OBJECT, 1)))).toBe('x')
})

test("the usage of a pool's images skips a partly removed one, with a warning", async () => {
  const pool = await site.admin.openPool(await site.newPool())
  const [removed, intact] = [await filled(pool), await filled(pool)]
  await removePartly(removed, pool)
  const [out, err] = [vi.fn(), vi.fn()]
  const cli = { format: 'json', signal: new AbortController().signal, out, err } as unknown as CliIo
  expect(
    await rbdTool.run(
      ['du', '--pool', pool.poolName],
      sessionOf(cli, async () => site.admin),
    ),
  ).toBe(0)
  expect(JSON.parse(out.mock.calls.join(''))).toMatchObject({ images: [{ name: intact }] })
  expect(err).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`skipping image ${removed}`))
})

test.each(PROTOCOLS)('a watch proves nothing once its pool is gone (%s)', async (protocol) => {
  const { full } = clients[protocol]
  const pool = await site.newPool()
  const name = await filled(await site.admin.openPool(pool))
  await full.waitForLatestOsdMap()
  await using image = await Image.open(await full.openPool(pool), name)
  await image.write(0, Buffer.alloc(1))
  await image.read(7 * OBJECT, 1)
  await site.admin.deletePool(pool)
  await full.waitForLatestOsdMap()
  await expect(image.read(7 * OBJECT, 1)).rejects.toMatchObject({ code: 'ENOENT' })
})

test('the lists of a deleted pool are not empty', async () => {
  const pool = await site.admin.openPool(await site.newPool())
  await site.admin.deletePool(pool.poolName)
  for (const list of [RBD.list, RBD.trash.list, RBD.namespace.list]) await expect(list(pool)).rejects.toMatchObject({ code: 'ENOENT' })
})

test.each([
  { key: 'full', snapshot: undefined, added: 0 },
  { key: 'full', snapshot: 's', added: 1 },
  { key: 'readOnly', snapshot: undefined, added: 2 },
] as const)('holes add $added requests to a read ($key key, snapshot $snapshot), and data adds none', async ({ key, snapshot, added }) => {
  const rados = clients.sepiola[key]
  await using image = await Image.open(await rados.openPool('rbd'), await filled(io, {}, 's'), { readOnly: true, snapshot })
  const requests = async (read: () => Promise<unknown>): Promise<number> => {
    const before = rados.counters.reads
    await read()
    return rados.counters.reads - before
  }
  expect(await requests(() => image.read(0, 2 * OBJECT))).toBe(2)
  await image.read(0, SIZE)
  expect(await requests(() => image.read(0, SIZE))).toBe(8 + added)
  expect(await requests(() => Promise.all([...range(0, 32)].map(() => image.read(7 * OBJECT, 1))))).toBeLessThanOrEqual(32 + 8 * added)
})
