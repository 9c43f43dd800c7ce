// The `rbd` commands for images: create, ls, info, rm, resize, rename and copy.

import { parseSize } from '../../base/mod.ts'
import { type IoCtx, isCode, type Rados, RadosError } from '../../librados/mod.ts'
import { Image, RBD } from '../../rbd/mod.ts'
import { UsageError } from '../common/io.ts'
import { bytesText, json, table, timeText, withProgress } from '../common/text.ts'
import { CREATE_FLAGS, DESTINATION, DESTINATION_FLAGS, IMAGE, POOL, type RbdCall, rbdCommand } from './command.ts'
import { createOptions, destSpec, imageSpec, openIo, poolSpec, type Spec } from './spec.ts'

const create = rbdCommand({
  name: 'create',
  summary: 'Creates an empty image.',
  arguments: { IMAGE },
  flags: {
    size: { short: 's', value: '10G', isRequired: true, help: 'the image size, such as 10G or 512M; a number without a unit is in MiB' },
    ...CREATE_FLAGS,
  },
  async run({ args, flags, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const size = parseSize('--size', flags.size, 'M')
    const options = createOptions(flags)
    await RBD.create(await openIo(await connect(), spec), spec.image, size, options)
    return 0
  },
})

interface ParentInfo {
  readonly pool: string
  readonly pool_namespace: string
  readonly image: string
  readonly id: string
  readonly snapshot: string
  readonly trash: boolean
  readonly overlap: number
}
async function parentOf(rados: Rados, image: Image): Promise<ParentInfo | undefined> {
  const { header, view } = image.session
  if (!header.parent || view.overlap === 0) return undefined
  const { poolId, namespace, imageId, snapId } = header.parent
  const pool = rados.listPools().find(({ id }) => id === poolId)?.name ?? `#${poolId}`
  const io = await rados.openPool(pool, { namespace })
  const parent = (await RBD.list(io)).find(({ id }) => id === imageId)?.name
  const opened = await Image.open(io, parent ?? imageId, { id: imageId, readOnly: true })
  const snapshot = opened.snapshots({ all: true }).find(({ id }) => id === snapId)?.name ?? ''
  await opened.close()
  const name = parent ?? (await RBD.trash.list(io)).find(({ id }) => id === imageId)?.name ?? imageId
  return { pool, pool_namespace: namespace, image: name, id: imageId, snapshot, trash: parent === undefined, overlap: view.overlap }
}
const parentText = ({ pool, pool_namespace, image, snapshot }: ParentInfo): string =>
  `${pool}/${pool_namespace ? `${pool_namespace}/` : ''}${image}@${snapshot}`

const list = rbdCommand({
  name: 'ls',
  aliases: ['list'],
  summary: 'Lists the images in a pool.',
  arguments: { '[POOL]': POOL },
  flags: { long: { short: 'l', help: 'show more details' } },
  async run({ args, flags, io, connect }) {
    const rados = await connect()
    const pool = await openIo(rados, poolSpec(flags, args[0]))
    const images = await RBD.list(pool)
    if (!flags.long) {
      if (io.format === 'plain') io.out(images.map(({ name }) => `${name}\n`).join(''))
      else
        json(
          io,
          images.map(({ name }) => name),
        )
      return 0
    }
    const rows: Row[] = []
    for (const { name } of images) {
      try {
        rows.push(...(await rowsOf(rados, pool, name)))
      } catch (error) {
        // An image that only Ceph's clients can open must not hide the other images.
        if (!isCode(error, 'EOPNOTSUPP')) throw error
        io.err(`rbd: error opening ${name}: ${error.message}\n`)
      }
    }
    if (io.format !== 'plain') {
      json(
        io,
        rows.map(({ plain: _, ...row }) => row),
      )
    } else if (rows.length > 0) {
      io.out(
        table(
          ['NAME', '>SIZE', 'PARENT', '>FMT', 'PROT', 'LOCK'],
          rows.map(({ plain }) => plain),
        ),
      )
    }
    return 0
  },
})

type Row = { readonly plain: readonly string[] } & Record<string, unknown>

async function rowsOf(rados: Rados, pool: IoCtx, name: string): Promise<Row[]> {
  const image = await Image.open(pool, name, { readOnly: true })
  try {
    const parent = await parentOf(rados, image)
    const lock = await pool.lockInfo(image.session.oid, 'rbd_lock')
    const shownLock = lock.type === 'exclusive' ? 'excl' : lock.type === 'shared' ? 'shr' : ''
    const parentFields = parent && {
      pool: parent.pool,
      pool_namespace: parent.pool_namespace,
      image: parent.image,
      snapshot: parent.snapshot,
    }
    const head = {
      image: name,
      id: image.id,
      size: image.size,
      ...(parent ? { parent: parentFields } : {}),
      format: 2,
      ...(lock.type === 'none' ? {} : { lock_type: lock.type }),
      plain: [name, bytesText(image.size), parent ? parentText(parent) : '', '2', '', shownLock],
    }
    const snaps = image.snapshots().map((snap) => ({
      image: name,
      id: image.id,
      snapshot: snap.name,
      snapshot_id: snap.id,
      size: snap.size,
      ...(parent ? { parent: parentFields } : {}),
      format: 2,
      protected: String(snap.protected),
      plain: [`${name}@${snap.name}`, bytesText(snap.size), parent ? parentText(parent) : '', '2', snap.protected ? 'yes' : '', ''],
    }))
    return [head, ...snaps]
  } finally {
    await image.close()
  }
}

const info = rbdCommand({
  name: 'info',
  summary: 'Shows the size, features and parent of an image.',
  arguments: { 'IMAGE[@SNAP]': IMAGE },
  flags: { 'image-id': { value: 'ID', help: "select the image by its ID, as shown by 'info' or 'trash ls', instead of by name" } },
  async run({ args, flags, io, connect }) {
    const id = flags['image-id']
    const spec = id === undefined ? imageSpec(flags, args[0], 'maybe') : { ...poolSpec(flags, undefined), image: id, snap: flags.snap }
    const rados = await connect()
    const pool = await openIo(rados, spec)
    const image = await Image.open(pool, spec.image, { id, snapshot: spec.snap, readOnly: true })
    try {
      const { header, view, layout } = image.session
      const objects = Math.ceil(view.size / layout.objectSize)
      const [created, accessed, modified] = [header.createdMs, header.accessedMs, header.modifiedMs].map((ms) => timeText(new Date(ms)))
      const parent = await parentOf(rados, image)
      const dataPool = header.dataPoolId === undefined ? undefined : rados.listPools().find(({ id }) => id === header.dataPoolId)?.name
      const striped = image.features.includes('striping')
      const snap = spec.snap === undefined ? undefined : image.snapshots().find(({ name }) => name === spec.snap)
      if (io.format !== 'plain') {
        json(io, {
          name: spec.image,
          id: image.id,
          size: view.size,
          objects,
          order: header.order,
          object_size: layout.objectSize,
          snapshot_count: header.snaps.length,
          ...(dataPool === undefined ? {} : { data_pool: dataPool }),
          block_name_prefix: header.objectPrefix,
          format: 2,
          features: image.features,
          op_features: image.opFeatures,
          flags: image.flags,
          create_timestamp: created,
          access_timestamp: accessed,
          modify_timestamp: modified,
          ...(snap ? { protected: String(snap.protected) } : {}),
          ...(parent ? { parent } : {}),
          ...(striped ? { stripe_unit: layout.stripeUnit, stripe_count: layout.stripeCount } : {}),
        })
        return 0
      }
      const lines = [
        `size ${bytesText(view.size)} in ${objects} objects`,
        `order ${header.order} (${bytesText(layout.objectSize)} objects)`,
        `snapshot_count: ${header.snaps.length}`,
        `id: ${image.id}`,
        ...(dataPool === undefined ? [] : [`data_pool: ${dataPool}`]),
        `block_name_prefix: ${header.objectPrefix}`,
        'format: 2',
        `features: ${image.features.join(', ')}`,
        `op_features: ${image.opFeatures.join(', ')}`,
        `flags: ${image.flags.join(', ')}`,
        `create_timestamp: ${created}`,
        `access_timestamp: ${accessed}`,
        `modify_timestamp: ${modified}`,
        ...(snap ? [`protected: ${snap.protected ? 'True' : 'False'}`] : []),
        ...(parent
          ? [`parent: ${parentText(parent)}${parent.trash ? ` (trash ${parent.id})` : ''}`, `overlap: ${bytesText(parent.overlap)}`]
          : []),
        ...(striped ? [`stripe unit: ${bytesText(layout.stripeUnit)}`, `stripe count: ${layout.stripeCount}`] : []),
      ]
      io.out(`rbd image '${spec.image}':\n${lines.map((line) => `\t${line}\n`).join('')}`)
      return 0
    } finally {
      await image.close()
    }
  },
})

const remove = rbdCommand({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Removes an image.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const pool = await openIo(await connect(), spec)
    await withProgress(io, 'Removing image', flags['no-progress'] === true, (onProgress) =>
      RBD.remove(pool, spec.image, { onProgress, signal: io.signal }),
    )
    return 0
  },
})

const resize = rbdCommand({
  name: 'resize',
  summary: 'Grows or shrinks an image.',
  arguments: { IMAGE },
  flags: {
    size: { short: 's', value: '20G', isRequired: true, help: 'the image size, such as 10G or 512M; a number without a unit is in MiB' },
    'allow-shrink': { help: 'allow the image to shrink, which discards the data past the new end' },
  },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const size = parseSize('--size', flags.size, 'M')
    await withImage(await connect(), spec, async (image) => {
      if (size < image.size && !flags['allow-shrink']) {
        throw new RadosError('EINVAL', 'shrinking an image is only allowed with the --allow-shrink flag')
      }
      await withProgress(io, 'Resizing image', flags['no-progress'] === true, (onProgress) =>
        image.resize(size, { onProgress, allowShrink: flags['allow-shrink'] === true, signal: io.signal }),
      )
    })
    return 0
  },
})

export async function withImage<T>(rados: Rados, spec: Spec, action: (image: Image) => Promise<T>): Promise<T> {
  const image = await Image.open(await openIo(rados, spec), spec.image)
  try {
    return await action(image)
  } finally {
    await image.close()
  }
}

const rename = rbdCommand({
  name: 'rename',
  aliases: ['mv'],
  summary: 'Renames an image.',
  arguments: { IMAGE, 'NEW-NAME': 'the new image name' },
  minArguments: 1,
  flags: DESTINATION_FLAGS,
  async run({ args, flags, connect }) {
    const [from, to] = args.length === 2 ? args : [flags.image, args[0]]
    const spec = imageSpec(flags, from, 'none')
    const dest = destSpec(flags, to, spec)
    if (dest.pool !== spec.pool || dest.namespace !== spec.namespace)
      throw new UsageError("rbd rename cannot move an image to another pool or namespace; copy it with 'sepiola rbd copy' instead")
    await RBD.rename(await openIo(await connect(), spec), spec.image, dest.image)
    return 0
  },
})

const COPY_FLAGS = { ...CREATE_FLAGS, ...DESTINATION_FLAGS }

async function copyImage(verb: 'copy' | 'deepCopy', { args, flags, io, connect }: RbdCall<typeof COPY_FLAGS>): Promise<number> {
  const spec = imageSpec(flags, args[0], 'maybe')
  const dest = destSpec(flags, args[1], { pool: undefined, namespace: undefined })
  const options = createOptions(flags)
  const rados = await connect()
  const from = await openIo(rados, spec)
  const to = await openIo(rados, dest)
  await withProgress(io, verb === 'copy' ? 'Image copy' : 'Image deep copy', flags['no-progress'] === true, (onProgress) =>
    RBD[verb](from, spec.image, to, dest.image, { ...options, snapshot: spec.snap, onProgress, signal: io.signal }),
  )
  return 0
}

const copy = rbdCommand({
  name: 'copy',
  aliases: ['cp'],
  summary: 'Copies the data of an image to a new image, without its snapshots.',
  arguments: { 'IMAGE[@SNAP]': IMAGE, DEST: DESTINATION },
  minArguments: 1,
  flags: COPY_FLAGS,
  run: (call) => copyImage('copy', call),
})

const deepCopy = rbdCommand({
  name: 'deep cp',
  aliases: ['deep copy'],
  summary: 'Copies an image and its snapshots to a new image.',
  arguments: { 'IMAGE[@SNAP]': IMAGE, DEST: DESTINATION },
  minArguments: 1,
  flags: COPY_FLAGS,
  run: (call) => copyImage('deepCopy', call),
})

export const IMAGE_COMMANDS = [create, list, info, remove, resize, rename, copy, deepCopy]
