// The calls on images that take a signal or a timeout.
import { expect } from 'vitest'
import type { IoCtx } from '../../../src/librados/mod.ts'
import {
  type CreateOptions,
  createImage,
  Image,
  ImageExports,
  RBD,
  upgradeImages,
  usersOfImage,
  whereInImage,
} from '../../../src/rbd/mod.ts'
import { drain, filled, type Limit, OTHER, type Row, type Rows, type Stage, stalledAfter, streamOf, textOf } from './stage.ts'

const SIZE = 8192
const SMALL = { order: 12 }
const OLD = filled('a', SIZE)
const ABORTED = filled('b', SIZE)
const NEW = filled('c', SIZE)

async function createFilled(io: IoCtx, name: string, options: CreateOptions = {}): Promise<Image> {
  await RBD.create(io, name, SIZE, { ...SMALL, ...options })
  const image = await Image.open(io, name)
  await image.write(0, OLD)
  await image.createSnapshot('snap')
  return image
}

type ImageCall = (image: Image, limit: Limit) => Promise<unknown>
/** Opens an image, and returns it with the function that ends its circumstances. */
type Circumstances = (stage: Stage, name: string) => Promise<{ image: Image; end?(): unknown; close?(): unknown }>

const owned: Circumstances = async ({ io }, name) => ({ image: await createFilled(io, name) })
const withoutMaps: Circumstances = async ({ io }, name) => ({ image: await createFilled(io, name, { features: ['layering'] }) })
const cloned: Circumstances = async ({ io }, name) => {
  await (await createFilled(io, `${name}.parent`)).close()
  await RBD.clone(io, `${name}.parent`, 'snap', io, name, { cloneFormat: 2 })
  return { image: await Image.open(io, name) }
}
const after =
  (change: (image: Image) => Promise<void>): Circumstances =>
  async (stage, name) => {
    const opened = await owned(stage, name)
    await change(opened.image)
    return opened
  }
const ownerStalled: Circumstances = async ({ io, otherIo, world }, name) => {
  const owner = await createFilled(otherIo, name)
  const image = await Image.open(io, name)
  world.pause(OTHER)
  return { image, end: () => world.resume(OTHER), close: () => owner.close() }
}
/** The call queues behind another call of the same handle, which has no limit and must succeed. */
const behind =
  (earlier: (image: Image) => Promise<unknown>, call: ImageCall): ImageCall =>
  (image, limit) => {
    void earlier(image)
    return call(image, limit)
  }

const onImage = (call: ImageCall, circumstances = owned): Row => ({
  async prepare(stage, name) {
    const { image, end, close } = await circumstances(stage, name)
    return {
      call: (limit) => call(image, limit),
      async next() {
        const written = image.write(0, NEW.subarray(0, 4096))
        end?.()
        await written
      },
      async check() {
        end?.()
        await image.close()
        await close?.()
        await using again = await Image.open(stage.otherIo, name)
        expect(textOf(await again.read(0, 4096))).toBe(textOf(NEW.subarray(0, 4096)))
        if (again.features.includes('object-map')) expect(await again.checkObjectMap()).toBe(0)
      },
    }
  },
})
const bySignal = (row: Row): Row => ({ ...row, limits: ['signal'] })

const writes: Record<string, ImageCall> = {
  write: (image, limit) => image.write(1, ABORTED.subarray(2), limit),
  discard: (image, limit) => image.discard(0, SIZE, limit),
  writeZeroes: (image, limit) => image.writeZeroes(0, SIZE, { noHole: true, ...limit }),
  writable: (image, limit) => image.writable(limit).getWriter().write(ABORTED),
  compareAndWrite: (image, limit) => image.compareAndWrite(0, OLD.subarray(0, 8), filled('b'), limit),
}
const changes: Record<string, ImageCall> = {
  createSnapshot: (image, limit) => image.createSnapshot('other', limit),
  removeSnapshot: (image, limit) => image.removeSnapshot('snap', limit),
  renameSnapshot: (image, limit) => image.renameSnapshot('snap', 'other', limit),
  protectSnapshot: (image, limit) => image.protectSnapshot('snap', limit),
  disableFeatures: (image, limit) => image.disableFeatures(['fast-diff', 'object-map'], limit),
  rollback: (image, limit) => image.rollback('snap', limit),
  resize: (image, limit) => image.resize(4096, limit),
  rebuildObjectMap: (image, limit) => image.rebuildObjectMap(limit),
  checkObjectMap: (image, limit) => image.checkObjectMap(limit),
}
const streams: Record<string, ImageCall> = {
  diffIterate: (image, limit) => drain(image.diffIterate(limit)),
  sparse: (image, limit) => drain(image.sparse(limit)),
  readable: (image, limit) => drain(image.readable(limit)),
  exportReadable: (image, limit) => drain(image.exportReadable(limit)),
  diffReadable: (image, limit) => drain(image.diffReadable(limit)),
}
const each = (calls: Record<string, ImageCall>, suffix: string, rowOf: (call: ImageCall) => Row): Rows =>
  Object.fromEntries(Object.entries(calls).map(([name, call]) => [`Image#${name}${suffix}`, rowOf(call)]))

/** A header that has to be read again, as after a lost watch. */
const afterFailedChange: Circumstances = async (stage, name) => {
  const opened = await owned(stage, name)
  await expect(opened.image.renameSnapshot('absent', 'other')).rejects.toMatchObject({ code: 'ENOENT' })
  return opened
}

const expectUnused = async (io: IoCtx, id: string): Promise<void> =>
  expect(await usersOfImage(io, id)).toMatchObject({ watchers: [], lock: { lockers: [] } })

type PoolCall = (io: IoCtx, name: string, limit: Limit, id: string) => Promise<unknown>
/** A call by name, in a namespace of its own. Afterwards no image there may have a watcher or a lock. */
const inPool = (call: PoolCall, prepare?: (image: Image, io: IoCtx, name: string) => Promise<unknown>): Row => ({
  async prepare(stage, name) {
    await RBD.namespace.create(stage.io, name)
    const io = stage.io.withNamespace(name)
    const image = await createFilled(io, name)
    await prepare?.(image, io, name)
    await image.close()
    return {
      call: (limit) => call(io, name, limit, image.id),
      async check() {
        for (const { id } of await RBD.list(io)) await expectUnused(io, id)
      },
    }
  },
})
/** A retry that begins during the stall succeeds, unless the aborted call has made the whole image. */
const creating = (create: PoolCall): Row => ({
  async prepare(stage, name) {
    const io = stage.io.withNamespace(name)
    const scene = await inPool(create, (image) => image.protectSnapshot('snap')).prepare(stage, name)
    return {
      call: scene.call,
      next: () => create(io, name, {}, '').catch((error) => expect(error).toMatchObject({ code: 'EEXIST' })),
      async check() {
        await scene.check?.()
        await (await Image.open(io, 'new')).close()
        await RBD.remove(io, 'new')
        await using parent = await Image.open(io, name)
        expect(await parent.children()).toEqual([])
        const ids = (await Array.fromAsync(io.list())).flatMap(({ oid }) => /^rbd_(?:id|header|object_map)\.([^.]+)/.exec(oid)?.[1] ?? [])
        expect(new Set(ids)).toEqual(new Set([name, parent.id]))
      },
    }
  },
})
/** Afterwards the image is either in the trash, or opens under its only name. */
const moving = (...args: Parameters<typeof inPool>): Row => ({
  async prepare(stage, name) {
    const io = stage.io.withNamespace(name)
    const scene = await inPool(...args).prepare(stage, name)
    return {
      call: scene.call,
      async check() {
        await scene.check?.()
        const names = (await RBD.list(io)).map((image) => `rbd_id.${image.name}`)
        expect(names.length + (await RBD.trash.list(io)).length).toBe(1)
        expect((await Array.fromAsync(io.list(), ({ oid }) => oid)).filter((oid) => oid.startsWith('rbd_id.'))).toEqual(names)
      },
    }
  },
})
const onExports = (call: (exports: ImageExports, name: string, limit: Limit) => Promise<unknown>): Row =>
  bySignal(inPool((io, name, limit) => call(new ImageExports(io.client), `data/${name}/${name}`, limit)))
const removable = (image: Image): Promise<void> => image.removeSnapshot('snap')
async function trashed(image: Image, io: IoCtx, name: string): Promise<void> {
  await removable(image)
  await image.close()
  await RBD.trash.move(io, name)
}
function importImage(sourceOf: typeof streamOf): Row {
  let exported: Uint8Array[] = []
  const call: PoolCall = (io, _, limit) => RBD.importImage(io, 'new', sourceOf(exported), limit)
  return inPool(call, async (image) => {
    exported = await Array.fromAsync(image.exportReadable())
  })
}
const importDiff = (sourceOf: typeof streamOf): Row => ({
  async prepare(stage, name) {
    await using source = await createFilled(stage.io, `${name}.source`)
    const diff = await Array.fromAsync(source.diffReadable())
    return await onImage((image, limit) => RBD.importDiff(image, sourceOf(diff), limit)).prepare(stage, name)
  },
})

export const imageRows: Rows = {
  ...each(writes, '', (call) => bySignal(onImage(call))),
  ...each(writes, ', in a clone', (call) => bySignal(onImage(call, cloned))),
  ...each(writes, ', behind a resize', (call) => bySignal(onImage(behind((image) => image.resize(2 * SIZE), call)))),
  ...each(writes, ', while the owner of the lock is stalled', (call) => bySignal(onImage(call, ownerStalled))),
  ...each(changes, '', (call) => onImage(call)),
  ...each(changes, ', while the owner of the lock is stalled', (call) => onImage(call, ownerStalled)),
  ...each(streams, '', (call) => onImage(call, afterFailedChange)),
  'Image#read': bySignal(onImage((image, limit) => image.read(0, SIZE, limit), afterFailedChange)),
  'Image#read, in a clone': bySignal(onImage((image, limit) => image.read(0, SIZE, limit), cloned)),
  'Image#blockStatus': bySignal(onImage((image, limit) => image.blockStatus(0, SIZE, limit), afterFailedChange)),
  'Image#blockStatus, in a clone': bySignal(onImage((image, limit) => image.blockStatus(0, SIZE, limit), cloned)),
  'Image#flush': bySignal(
    onImage(
      behind(
        (image) => image.write(4096, filled('d')),
        (image, limit) => image.flush(limit),
      ),
    ),
  ),
  'Image#flatten': onImage((image, limit) => image.flatten(limit), cloned),
  'Image#enableFeatures': onImage((image, limit) => image.enableFeatures(['exclusive-lock', 'object-map'], limit), withoutMaps),
  'Image#unprotectSnapshot': onImage(
    (image, limit) => image.unprotectSnapshot('snap', limit),
    after((image) => image.protectSnapshot('snap')),
  ),
  'Image#setMetadata': onImage((image, limit) => image.setMetadata('key', 'value', limit)),
  'Image#removeMetadata': onImage(
    (image, limit) => image.removeMetadata('key', limit),
    after((image) => image.setMetadata('key', 'value')),
  ),
  'Image#children': onImage((image, limit) => image.children('snap', limit)),
  'Image#close': {
    async prepare({ io }, name) {
      const image = await createFilled(io, name)
      return { call: (limit) => image.close(limit), check: () => expectUnused(io, image.id) }
    },
  },
  'RBD.importDiff': importDiff(streamOf),
  'RBD.importDiff, from a stalled source': importDiff(stalledAfter),

  'Image.open': inPool(async (io, name, limit) => void (await Image.open(io, name, limit)).close()),
  usersOfImage: inPool((io, _, limit, id) => usersOfImage(io, id, limit)),
  createImage: creating((io, _, limit) => createImage(io, 'new', SIZE, limit)),
  'RBD.create': creating((io, _, limit) => RBD.create(io, 'new', SIZE, limit)),
  'RBD.clone': creating((io, name, limit) => RBD.clone(io, name, 'snap', io, 'new', limit)),
  'RBD.clone, in format 2': creating((io, name, limit) => RBD.clone(io, name, 'snap', io, 'new', { cloneFormat: 2, ...limit })),
  'RBD.rename': moving((io, name, limit) => RBD.rename(io, name, 'new', limit)),
  'RBD.trash.move': moving((io, name, limit) => RBD.trash.move(io, name, 0, limit)),
  'RBD.trash.restore': moving((io, _, limit, id) => RBD.trash.restore(io, id, undefined, limit), trashed),
  'RBD.trash.list': inPool((io, _, limit) => RBD.trash.list(io, limit)),
  'RBD.childrenOf': {
    ...inPool((io, _, limit, imageId) => RBD.childrenOf(io, { poolId: io.poolId, namespace: io.namespace, imageId, snapId: 1 }, limit)),
    // It reads every namespace, and each scene adds another.
    isEndless: true,
  },
  'RBD.list': inPool((io, _, limit) => RBD.list(io, limit)),
  'RBD.list, with a signal in place of its options': bySignal(inPool((io, _, { signal }) => RBD.list(io, signal))),
  'RBD.namespace.list': inPool((io, _, limit) => RBD.namespace.list(io, limit)),
  'RBD.namespace.create': inPool((io, name, limit) => RBD.namespace.create(io, `${name}-new`, limit)),
  'RBD.namespace.remove': inPool(
    (io, name, limit) => RBD.namespace.remove(io, `${name}-new`, limit),
    (_, io, name) => RBD.namespace.create(io, `${name}-new`),
  ),
  whereInImage: inPool((io, name, limit) => whereInImage(io, name, limit)),
  // It visits the images of all earlier scenes.
  upgradeImages: { prepare: async ({ io }) => ({ call: (limit) => upgradeImages(io, limit) }), isEndless: true },
  'ImageExports#list': { ...onExports((exports, _, limit) => exports.list(limit)), isEndless: true },
  'ImageExports#open': onExports(async (exports, name, limit) => void (await exports.open(name, limit)).close()),
  'RBD.usage': inPool((io, name, limit) => RBD.usage(io, name, limit)),
  'RBD.copy': inPool((io, name, limit) => RBD.copy(io, name, io, 'new', limit)),
  'RBD.deepCopy': inPool((io, name, limit) => RBD.deepCopy(io, name, io, 'new', limit)),
  'RBD.importRaw': inPool((io, _, limit) => RBD.importRaw(io, 'new', streamOf([OLD]), { ...SMALL, ...limit })),
  'RBD.importRaw, from a stalled source': inPool((io, _, limit) => RBD.importRaw(io, 'new', stalledAfter([OLD]), limit)),
  'RBD.importImage': importImage(streamOf),
  'RBD.importImage, from a stalled source': importImage(stalledAfter),
  'RBD.remove': inPool((io, name, limit) => RBD.remove(io, name, limit), removable),
  'RBD.trash.remove': inPool((io, _, limit, id) => RBD.trash.remove(io, id, limit), trashed),
  'RBD.trash.purge': inPool((io, _, limit) => RBD.trash.purge(io, limit), trashed),
}
