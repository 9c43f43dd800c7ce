// Restores block images. An image is built under a temporary name, from its oldest snapshot to its head, and is renamed when complete.
// Damage in the repository costs only the bytes that need it, which the report and the image's metadata name.
import { equalBytes, forEachLimit, SepiolaError } from '../../base/mod.ts'
import { sleep } from '../../env/mod.ts'
import type { IoCtx } from '../../librados/types.ts'
import { type CreateOptions, createImage, Image, type ImageSpec, imageSpecName, parseImageSpec, RBD } from '../../rbd/mod.ts'
import { cloneWithId, dateEntries, finishRename, INFO, setSnapLimit, snapEntry } from '../../rbd/stored.ts'
import { absent, hasCode, isDamage } from '../errors.ts'
import { RESTORE_PREFIX, type RestoreContext, type RestoreStep } from '../section.ts'
import { selectedRecords, stateOpener } from './contents.ts'
import { writeDifferences } from './differences.ts'
import { clipped, describeFlaws, type Flaw, markedRanges, markFlaws } from './flaws.ts'
import { ImageIds, imageSettingsOf, settingName } from './pool-records.ts'
import type { ImageState } from './state.ts'
import { damageName, type ImageRecord, type ListRecord } from './types.ts'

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
    await rados.awaited.during(sleep(rados.env.timers, 1000))
    signal.throwIfAborted()
  }
}

class ImageRestore {
  readonly #context: RestoreContext
  readonly #open: (image: ImageRecord, section: string) => Promise<ImageState>
  readonly #ids = new ImageIds()
  /** The snapshots that this restore creates, by section. */
  readonly sources = new Map<string, CloneSource>()

  constructor(context: RestoreContext) {
    this.#context = context
    this.#open = stateOpener(context)
  }

  /** Returns the number of ancestors, by which parents are restored before their clones. The image's step reports any damage. */
  async depthOf(record: ImageRecord): Promise<number> {
    const first = await this.#open(record, record.snapshots[0]?.section ?? record.head).catch((error: unknown) =>
      isDamage(error) ? undefined : Promise.reject(error),
    )
    let depth = 0
    for (let state = first?.parent; state; state = state.parent) depth++
    return depth
  }

  step(record: ImageRecord, from: ImageSpec, to: ImageSpec): RestoreStep {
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
        await this.#build(record, from, io, temporary)
        await RBD.rename(io, temporary, to.image)
      },
    }
  }

  /** @returns the snapshot that the image is a clone of, if it is a clone. */
  async #create(record: ImageRecord, io: IoCtx, name: string, first: ImageState): Promise<CloneSource | undefined> {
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
    const id = await this.#ids.ifFree(io, dataPool, record.id)
    const clone = parentIo && cloneWithId(parentIo, source.image, source.snapshot, io, name, { ...options, cloneFormat }, id)
    if (clone && (await absent(clone))) return source
    if (parent) this.#context.note(`image ${record.name} is restored with a copy of its parent's data, because the parent is not restored`)
    await createImage(io, name, size, options, { id })
    return undefined
  }

  async #build(record: ImageRecord, from: ImageSpec, io: IoCtx, name: string): Promise<void> {
    const states: { snapshot: ImageRecord['snapshots'][number] | undefined; state: ImageState }[] = []
    for (const snapshot of [...record.snapshots, undefined])
      states.push({ snapshot, state: await this.#open(record, snapshot?.section ?? record.head) })
    const first = (states[0] as (typeof states)[0]).state
    const source = await this.#create(record, io, name, first)
    await using image = await Image.open(io, name)
    if (source) await image.resize(Math.min(image.size, first.record.parent?.overlap ?? 0))
    const metadata = new Map(record.metadata)
    const flawsByObject = new Map<number, readonly Flaw[]>()
    let before: ImageState | undefined
    for (const { snapshot, state } of states) {
      const { size } = state.record
      await image.resize(size)
      const inherits = source && !before
      // A new clone has its parent's metadata, and shares the flaws that it lists.
      const objects = inherits ? state.ownObjects(markedRanges(image.metadata, source.snapshot)) : state.differences(before)
      await forEachLimit(objects, OBJECTS_AT_A_TIME, async (n) => {
        const [present, wanted] = [await (inherits ? state.inherited(n) : before?.content(n)), await state.content(n)]
        if (wanted.flaws.length > 0) flawsByObject.set(n, wanted.flaws)
        else flawsByObject.delete(n)
        await writeDifferences(image, state.record, n, present?.data, wanted.data)
      })
      before = state
      const flaws = [...flawsByObject.values(), state.unlisted].flat().flatMap((flaw) => clipped(flaw, { offset: 0, length: size }))
      markFlaws(metadata, snapshot?.name, flaws)
      if (flaws.length > 0) this.#context.lost({ name: damageName({ ...from, snapshot: snapshot?.name }), reason: describeFlaws(flaws) })
      if (snapshot) await image.createSnapshot(snapshot.name)
      if (snapshot?.isProtected) await image.protectSnapshot(snapshot.name)
    }
    await describe(image, record, metadata)
  }
}

/** Gives an image its metadata, its dates and its snapshot limit. */
async function describe(image: Image, { dates, snapLimit, snapshots }: ImageRecord, metadata: ReadonlyMap<string, string>): Promise<void> {
  for (const key of [...image.metadata.keys()]) if (!metadata.has(key)) await image.removeMetadata(key)
  for (const [key, value] of metadata) await image.setMetadata(key, value)
  if (!dates) return
  const stamps = new Map(snapshots.map(({ name, timestampMs }) => [name, timestampMs]))
  await image.session.change(({ snaps }) => (op) => {
    setSnapLimit(op.omapSet(dateEntries(dates)), snapLimit)
    op.omapSet(snaps.map((snap) => snapEntry({ ...snap, timestampMs: stamps.get(snap.name) ?? snap.timestampMs })))
  })
}

async function openNamespace({ rados, note }: RestoreContext, { pool, namespace }: Pick<ListRecord, 'pool' | 'namespace'>): Promise<IoCtx> {
  // The pool may have belonged to a file system that is not restored.
  if (!(await absent(rados.openPool(pool)))) {
    await rados.createPool(pool, { application: 'rbd' })
    note(`pool '${pool}' was created with the default settings`)
  }
  const io = await rados.openPool(pool)
  if (namespace !== '') await absent(RBD.namespace.create(io, namespace), 'EEXIST')
  return io.withNamespace(namespace)
}

/** Creates a namespace, and adds the image settings that it lacks. */
function namespaceStep(context: RestoreContext, place: ListRecord): RestoreStep {
  const { pool, namespace, settings = [] } = place
  return {
    name: namespace === '' ? `image settings of pool ${pool}` : `image namespace ${pool}/${namespace}`,
    conflicts: async () => false,
    async run() {
      const io = await openNamespace(context, place)
      const present = await imageSettingsOf(io)
      for (const [key, text] of settings) {
        const [own, value] = [present.get(key), Buffer.from(text, 'base64')]
        if (own === undefined) await io.omapSet(INFO, [[key, value]])
        else if (!equalBytes(own, value)) context.note(`pool '${pool}' keeps its own value of the image setting ${settingName(key)}`)
      }
    },
  }
}

export async function planImages(context: RestoreContext): Promise<RestoreStep[]> {
  const { selection, rados } = context
  const restore = new ImageRestore(context)
  const steps: { depth: number; step: RestoreStep }[] = []
  for (const entry of await selectedRecords(context)) {
    const { image, namespace } = entry
    const pool = selection?.as ?? entry.pool
    if (!image) {
      steps.push({ depth: 0, step: namespaceStep(context, { ...entry, pool }) })
      continue
    }
    const from = { pool: entry.pool, namespace, image: image.name, snapshot: undefined }
    if (selection?.type === 'image') {
      const to = parseImageSpec(selection.as ?? selection.name)
      if (!rados.listPools().some(({ name }) => name === to.pool))
        throw new SepiolaError('ENOENT', `pool ${to.pool} does not exist; create it, or choose another pool with --as POOL/IMAGE`)
      return [restore.step(image, from, to)]
    }
    const to = { ...from, pool }
    for (const { name, isProtected, section } of image.snapshots) restore.sources.set(section, { ...to, snapshot: name, isProtected })
    steps.push({ depth: await restore.depthOf(image), step: restore.step(image, from, to) })
  }
  return steps.sort((a, b) => a.depth - b.depth).map(({ step }) => step)
}
