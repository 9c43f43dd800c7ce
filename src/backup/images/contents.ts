// The images of a backup that a selection includes, and their data as it is extracted without a cluster.
import { mapAheadAndDrain, range, SepiolaError } from '../../base/mod.ts'
import { objectBytes, objectToFile } from '../../librados/mod.ts'
import { parseImageSpec } from '../../rbd/mod.ts'
import { isDamage } from '../errors.ts'
import { BLOCK_BYTES, isZero, type Piece, runsOf } from '../object-data.ts'
import { jsonIn } from '../records.ts'
import type { Gap, Item, ReadContext } from '../section.ts'
import { describeFlaws, type Flaw } from './flaws.ts'
import { ImageState } from './state.ts'
import { damageName, IMAGE_LIST, type ImageRecord, type ListRecord } from './types.ts'

const OBJECTS_AHEAD = 4

/** Returns the selected images and namespaces. @throws SepiolaError EINVAL if the selection names a snapshot. */
export async function selectedRecords(context: ReadContext): Promise<ListRecord[]> {
  const { selection } = context
  if (selection && selection.type !== 'image' && selection.type !== 'pool') return []
  const spec = selection?.type === 'image' ? parseImageSpec(selection.name) : undefined
  if (spec && (spec.snapshot ?? parseImageSpec(selection?.as ?? spec.image).snapshot) !== undefined)
    throw new SepiolaError('EINVAL', 'an image is restored with all its snapshots; leave out @SNAPSHOT')
  const gaps: Gap[] = []
  const section = context.sections(IMAGE_LIST).find(({ name }) => name === IMAGE_LIST)
  const all = await Array.fromAsync(section?.records(undefined, (gap) => gaps.push(gap)) ?? [], (record) => jsonIn<ListRecord>(record))
  const selected = all.filter(({ pool, namespace, image }) =>
    spec ? pool === spec.pool && namespace === spec.namespace && image?.name === spec.image : !selection || pool === selection.name,
  )
  if (!spec || selected.length === 0) for (const { error } of gaps) context.lost({ name: 'some images', reason: error.message })
  return selected
}

export function selectsImage({ selection }: ReadContext, name: string): boolean {
  if (selection?.type === 'pool') return name.startsWith(`rbd:${selection.name}/`)
  return selection?.type === 'image' && name.split('@')[0] === damageName(parseImageSpec(selection.name))
}

export async function imageSections(context: ReadContext): Promise<string[]> {
  return (await selectedRecords(context)).flatMap(({ image }) =>
    image ? [image.head, ...image.snapshots.map(({ section }) => section), ...Object.keys(image.states ?? {})] : [],
  )
}

export function stateOpener(context: ReadContext): (image: ImageRecord, section: string) => Promise<ImageState> {
  const sections = new Map(context.sections('images/').map((section) => [section.name, section]))
  return (image, section) => ImageState.open(context, sections, image, section)
}

/** Yields all intact data except blocks of zeros, and then reports the flaws. */
async function* dataOf(context: ReadContext, name: string, state: ImageState): AsyncGenerator<Piece> {
  const { layout, size } = state.record
  const flaws: Flaw[] = []
  const contents = mapAheadAndDrain(state.differences(undefined), OBJECTS_AHEAD, async (n) => [n, await state.content(n)] as const)
  for await (const [objectNo, content] of contents) {
    const { data } = content
    flaws.push(...content.flaws)
    if (!data) continue
    const used = objectBytes(layout, objectNo, size)
    const blocks = Array.from(range(0, Math.ceil(used / BLOCK_BYTES)), (n) => n * BLOCK_BYTES)
    const filled = blocks.filter((at) => !isZero(data.subarray(at, at + BLOCK_BYTES)))
    for (const run of runsOf(filled, (at, before) => at === before + BLOCK_BYTES)) {
      const start = run[0] as number
      for (const { offset, length, at } of objectToFile(layout, objectNo, start, Math.min(run.length * BLOCK_BYTES, used - start)))
        yield { offset, data: data.subarray(start + at, start + at + length) }
    }
  }
  flaws.push(...state.unlisted)
  if (flaws.length > 0) context.lost({ name, reason: describeFlaws(flaws) })
}

/** Yields the current state of each image. */
export async function* imageContents(context: ReadContext): AsyncGenerator<Item> {
  const open = stateOpener(context)
  for (const { pool, namespace, image } of await selectedRecords(context)) {
    if (!image) continue
    const name = damageName({ pool, namespace, image: image.name, snapshot: undefined })
    const state = await open(image, image.head).catch((error: unknown) =>
      isDamage(error) ? context.lost({ name, reason: error.message }) : Promise.reject(error),
    )
    if (!state) continue
    const path = ['rbd', pool, ...(namespace === '' ? [] : [namespace]), image.name]
    yield {
      name,
      type: 'image',
      size: state.record.size,
      modifiedMs: image.dates?.modifiedMs,
      path,
      data: () => dataOf(context, name, state),
    }
  }
}
