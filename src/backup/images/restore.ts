// Restores block images. An image is built under a temporary name, from its oldest snapshot to its head, and is renamed when complete.
import { forEachLimit, SepiolaError } from '../../base/mod.ts'
import type { IoCtx } from '../../librados/types.ts'
import { type CreateOptions, Image, type ImageSpec, imageSpecName, parseImageSpec, RBD } from '../../rbd/mod.ts'
import { finishRename } from '../../rbd/pool/rename.ts'
import { absent, hasCode } from '../errors.ts'
import { jsonIn } from '../records.ts'
import { RESTORE_PREFIX, type RestoreContext, type RestoreStep } from '../section.ts'
import { writeDifferences } from './differences.ts'
import { ImageState } from './state.ts'
import { IMAGE_LIST, type ImageRecord, type ListRecord } from './types.ts'

const OBJECTS_AT_A_TIME = 4
/** A killed restore counts as a user of its image until its watch times out. */
const BUSY_SECONDS_MAX = 120

/** A restored snapshot that a clone can be attached to. */
interface CloneSource extends ImageSpec {
  readonly snapshot: string
  readonly isProtected: boolean
}

async function removeUnfinished({ rados, signal }: RestoreContext, io: IoCtx, name: string): Promise<void> {
  const image = await absent(Image.open(io, name))
  try {
    for (const snapshot of image?.snapshots() ?? []) {
      if (snapshot.protected) await image?.unprotectSnapshot(snapshot.name)
      await image?.removeSnapshot(snapshot.name)
    }
  } finally {
    await image?.close()
  }
  for (let seconds = 0; ; seconds++) {
    try {
      return await absent(RBD.remove(io, name, { signal }))
    } catch (error) {
      if (!hasCode(error, 'EBUSY') || seconds === BUSY_SECONDS_MAX) throw error
    }
    await rados.awaited.during(new Promise<void>((resolve) => rados.env.timers.after(1000, resolve)))
    signal.throwIfAborted()
  }
}

class ImageRestore {
  readonly #context: RestoreContext
  readonly #open: (section: string) => Promise<ImageState>
  /** The snapshots that this restore creates, by section. */
  readonly sources = new Map<string, CloneSource>()

  constructor(context: RestoreContext) {
    this.#context = context
    const sections = new Map(context.sections('images/').map((section) => [section.name, section]))
    this.#open = (name) => ImageState.open(context, sections, name)
  }

  /** Returns the number of ancestors, by which parents are restored before their clones. */
  async depthOf({ snapshots, head }: ImageRecord): Promise<number> {
    let depth = 0
    for (let state = (await this.#open(snapshots[0]?.section ?? head)).parent; state; state = state.parent) depth++
    return depth
  }

  step(record: ImageRecord, to: ImageSpec): RestoreStep {
    const { rados, backupId } = this.#context
    const name = `image ${imageSpecName(to)}`
    const temporary = `${RESTORE_PREFIX}${backupId}-${record.id}`
    const idOf = async (io: IoCtx, image: string) => (await RBD.list(io)).find((entry) => entry.name === image)?.id
    return {
      name,
      async conflicts() {
        const io = await absent(rados.openPool(to.pool, { namespace: to.namespace }))
        return io !== undefined && (await idOf(io, to.image)) !== undefined
      },
      run: async (isResumed) => {
        const io = await openNamespace(this.#context, to)
        await finishRename(io, temporary, to.image)
        // The remains may be those of a restore under another name.
        await removeUnfinished(this.#context, io, temporary)
        if (isResumed && (await idOf(io, to.image))) return this.#context.note(`${name} exists already, and was left as it is`)
        await this.#build(record, io, temporary)
        await RBD.rename(io, temporary, to.image)
      },
    }
  }

  /** @returns whether the image is a clone. */
  async #create(record: ImageRecord, io: IoCtx, name: string, first: ImageState): Promise<boolean> {
    const { rados } = this.#context
    const { layout, size, parent } = first.record
    const dataPool = rados.listPools().find((pool) => pool.name === record.dataPool)?.name
    if (dataPool !== record.dataPool)
      this.#context.note(`pool ${record.dataPool} does not exist, so image ${record.name} stores its data in ${io.poolName}`)
    const { objectSize, stripeUnit, stripeCount } = layout
    const options: CreateOptions = { order: Math.log2(objectSize), stripeUnit, stripeCount, features: record.features, dataPool }
    const source = parent && this.sources.get(parent.section)
    const parentIo = source && (await rados.openPool(source.pool, { namespace: source.namespace }))
    const cloneFormat = source?.isProtected && source.namespace === io.namespace ? 1 : 2
    if (source && parentIo && (await absent(RBD.clone(parentIo, source.image, source.snapshot, io, name, { ...options, cloneFormat }))))
      return true
    if (parent) this.#context.note(`image ${record.name} is restored with a copy of its parent's data, because the parent is not restored`)
    await RBD.create(io, name, size, options)
    return false
  }

  async #build(record: ImageRecord, io: IoCtx, name: string): Promise<void> {
    let state = await this.#open(record.snapshots[0]?.section ?? record.head)
    const isClone = await this.#create(record, io, name, state)
    const image = await Image.open(io, name)
    try {
      if (isClone) await image.resize(Math.min(image.size, state.record.parent?.overlap ?? 0))
      let before: ImageState | undefined
      for (const snapshot of [...record.snapshots, undefined]) {
        state = await this.#open(snapshot?.section ?? record.head)
        await image.resize(state.record.size)
        const inherits = isClone && !before
        await forEachLimit(inherits ? state.ownObjects() : state.differences(before), OBJECTS_AT_A_TIME, async (n) =>
          writeDifferences(image, state.record, n, await (inherits ? state.inherited(n) : before?.content(n)), await state.content(n)),
        )
        before = state
        if (!snapshot) break
        await image.createSnapshot(snapshot.name)
        if (snapshot.isProtected) await image.protectSnapshot(snapshot.name)
      }
      const metadata = new Map(record.metadata)
      for (const key of [...image.metadata.keys()]) if (!metadata.has(key)) await image.removeMetadata(key)
      for (const [key, value] of metadata) await image.setMetadata(key, value)
    } finally {
      await image.close()
    }
  }
}

async function openNamespace({ rados, note }: RestoreContext, { pool, namespace }: Omit<ListRecord, 'image'>): Promise<IoCtx> {
  // The pool may have belonged to a file system that is not restored.
  if (!(await absent(rados.openPool(pool)))) {
    await rados.createPool(pool, { application: 'rbd' })
    note(`pool '${pool}' was created with the default settings`)
  }
  const io = await rados.openPool(pool)
  if (namespace !== '') await absent(RBD.namespace.create(io, namespace), 'EEXIST')
  return io.withNamespace(namespace)
}

export async function planImages(context: RestoreContext): Promise<RestoreStep[]> {
  const { selection, rados } = context
  if (selection && selection.type !== 'image' && selection.type !== 'pool') return []
  const list: ListRecord[] = []
  for (const section of context.sections(IMAGE_LIST))
    if (section.name === IMAGE_LIST) for await (const record of section.records()) list.push(jsonIn<ListRecord>(record))
  const restore = new ImageRestore(context)

  if (selection?.type === 'image') {
    const [from, to] = [parseImageSpec(selection.name), parseImageSpec(selection.as ?? selection.name)]
    if (from.snapshot ?? to.snapshot) throw new SepiolaError('EINVAL', 'an image is restored with all its snapshots; leave out @SNAPSHOT')
    const found = list.find(
      ({ pool, namespace, image }) => pool === from.pool && namespace === from.namespace && image?.name === from.image,
    )
    if (found && !rados.listPools().some(({ name }) => name === to.pool))
      throw new SepiolaError('ENOENT', `pool ${to.pool} does not exist; create it, or choose another pool with --as POOL/IMAGE`)
    return found?.image ? [restore.step(found.image, to)] : []
  }

  const steps: { depth: number; step: RestoreStep }[] = []
  for (const entry of list.filter(({ pool }) => !selection || pool === selection.name)) {
    const { image, namespace } = entry
    const pool = selection?.as ?? entry.pool
    if (image) {
      const to = { pool, namespace, image: image.name, snapshot: undefined }
      for (const { name, isProtected, section } of image.snapshots) restore.sources.set(section, { ...to, snapshot: name, isProtected })
      steps.push({ depth: await restore.depthOf(image), step: restore.step(image, to) })
    } else {
      const run = async (): Promise<void> => void (await openNamespace(context, { pool, namespace }))
      steps.push({ depth: 0, step: { name: `image namespace ${pool}/${namespace}`, conflicts: async () => false, run } })
    }
  }
  return steps.sort((a, b) => a.depth - b.depth).map(({ step }) => step)
}
