// The `rbd` commands for snapshots and clones: snap ..., clone, flatten and children.

import { RadosError } from '../../librados/mod.ts'
import { Image, RBD } from '../../rbd/mod.ts'
import { HIDDEN_VALUE } from '../common/declaration.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { bytesText, json, table, timeText, withProgress } from '../common/text.ts'
import { CREATE_FLAGS, DESTINATION, DESTINATION_FLAGS, IMAGE, type RbdCall, rbdCommand, SNAPSHOT } from './command.ts'
import { withImage } from './images.ts'
import { createOptions, destSpec, imageSpec, openIo, parseSpec, specText } from './spec.ts'

type OnProgress = ((done: number, total: number) => void) | undefined

/** Builds the code of a command that acts on one snapshot. @param what the title of its progress line, if it has one. */
const onSnapshot =
  (what: string | undefined, act: (image: Image, snap: string, onProgress: OnProgress, io: CliIo) => Promise<unknown>) =>
  async ({ args, flags, io, connect }: RbdCall): Promise<number> => {
    const spec = imageSpec(flags, args[0], 'must')
    const run = (onProgress?: OnProgress) =>
      connect().then((rados) => withImage(rados, spec, (image) => act(image, spec.snap as string, onProgress, io)))
    if (what === undefined) await run()
    else await withProgress(io, what, flags['no-progress'] === true, run)
    return 0
  }

const snapCreate = rbdCommand({
  name: 'snap create',
  aliases: ['snap add'],
  summary: 'Creates a snapshot.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT },
  flags: {
    'skip-quiesce': { help: "do not ask the image's Ceph clients to pause their I/O" },
    'ignore-quiesce-error': { help: 'create the snapshot even if a client fails to pause its I/O' },
  },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'must')
    const options = { skipQuiesce: flags['skip-quiesce'], ignoreQuiesceError: flags['ignore-quiesce-error'] }
    await withProgress(io, 'Creating snap', flags['no-progress'] === true, async () =>
      withImage(await connect(), spec, (image) => image.createSnapshot(spec.snap as string, options)),
    )
    return 0
  },
})

const snapRemove = rbdCommand({
  name: 'snap rm',
  aliases: ['snap remove'],
  summary: 'Removes a snapshot.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT },
  run: onSnapshot('Removing snap', (image, snap) => image.removeSnapshot(snap)),
})

const snapProtect = rbdCommand({
  name: 'snap protect',
  summary: 'Protects a snapshot from removal.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT },
  run: onSnapshot(undefined, (image, snap) => image.protectSnapshot(snap)),
})

const snapUnprotect = rbdCommand({
  name: 'snap unprotect',
  summary: 'Allows a protected snapshot to be removed.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT },
  run: onSnapshot(undefined, (image, snap) => image.unprotectSnapshot(snap)),
})

const snapRollback = rbdCommand({
  name: 'snap rollback',
  aliases: ['snap revert'],
  summary: 'Rolls an image back to a snapshot.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT },
  run: onSnapshot('Rolling back to snapshot', (image, snap, onProgress, io) => image.rollback(snap, { onProgress, signal: io.signal })),
})

const snapList = rbdCommand({
  name: 'snap ls',
  aliases: ['snap list'],
  summary: 'Lists the snapshots of an image.',
  arguments: { IMAGE },
  flags: { all: { short: 'a', help: 'include snapshots in the trash and other hidden snapshots' } },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { readOnly: true })
    const snaps = image.snapshots({ all: flags.all })
    await image.close()
    if (io.format !== 'plain') {
      json(
        io,
        snaps.map((s) => ({
          id: s.id,
          name: s.name,
          size: s.size,
          protected: String(s.protected),
          timestamp: timeText(s.timestamp),
          ...(flags.all ? { namespace: { type: s.namespace } } : {}),
        })),
      )
    } else if (snaps.length > 0) {
      const rows = snaps.map((s) => [
        String(s.id),
        s.name,
        bytesText(s.size),
        s.protected ? 'yes' : '',
        timeText(s.timestamp),
        ...(flags.all ? [s.namespace] : []),
      ])
      io.out(table(['>SNAPID', 'NAME', '>SIZE', 'PROTECTED', 'TIMESTAMP', ...(flags.all ? ['NAMESPACE'] : [])], rows))
    }
    return 0
  },
})

const snapPurge = rbdCommand({
  name: 'snap purge',
  summary: 'Removes all unprotected snapshots of an image.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    await withImage(await connect(), spec, (image) =>
      withProgress(io, 'Removing all snapshots', flags['no-progress'] === true, async (onProgress) => {
        const snaps = image.snapshots().reverse()
        const open = snaps.filter((snap) => !snap.protected)
        for (const [i, { name }] of open.entries()) {
          io.signal.throwIfAborted()
          await image.removeSnapshot(name)
          onProgress?.(i + 1, open.length)
        }
        if (open.length < snaps.length) {
          throw new RadosError(
            'EBUSY',
            `cannot remove protected snapshots: ${snaps.flatMap((snap) => (snap.protected ? [snap.name] : [])).join(', ')}; use 'sepiola rbd snap unprotect' first`,
          )
        }
      }),
    )
    return 0
  },
})

const snapRename = rbdCommand({
  name: 'snap rename',
  summary: 'Renames a snapshot.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT, 'NEW-SNAP': 'the new snapshot name' },
  minArguments: 1,
  flags: { ...DESTINATION_FLAGS, 'dest-snap': HIDDEN_VALUE },
  async run({ args, flags, connect }) {
    const spec = imageSpec(flags, args[0], 'must')
    const text = args[1] ?? flags['dest-snap']
    if (text === undefined) throw new UsageError('missing new snapshot name')
    const dest = text.includes('@') ? parseSpec(text, spec) : { ...spec, snap: text }
    if (dest.snap === undefined || dest.image !== spec.image || dest.pool !== spec.pool)
      throw new UsageError('rbd snap rename cannot move a snapshot to another image')
    const to = dest.snap
    await withImage(await connect(), spec, (image) => image.renameSnapshot(spec.snap as string, to))
    return 0
  },
})

const clone = rbdCommand({
  name: 'clone',
  summary: 'Creates a copy-on-write clone of a snapshot.',
  arguments: { 'IMAGE@SNAP': SNAPSHOT, DEST: DESTINATION },
  minArguments: 1,
  flags: {
    'rbd-default-clone-format': {
      value: '1|2',
      help: 'with format 2, the snapshot need not be protected and can be removed before its clones',
    },
    ...CREATE_FLAGS,
    ...DESTINATION_FLAGS,
  },
  async run({ args, flags, connect }) {
    const spec = imageSpec(flags, args[0], 'must')
    const dest = destSpec(flags, args[1], { pool: undefined, namespace: undefined })
    const format = flags['rbd-default-clone-format'] ?? 'auto'
    const cloneFormat = ([1, 2] as const).find((known) => String(known) === format)
    if (!cloneFormat && format !== 'auto')
      throw new UsageError(`invalid value '${format}' for --rbd-default-clone-format: expected 1, 2 or auto`)
    const options = { ...createOptions(flags), cloneFormat }
    const rados = await connect()
    await RBD.clone(await openIo(rados, spec), spec.image, spec.snap as string, await openIo(rados, dest), dest.image, options)
    return 0
  },
})

const flatten = rbdCommand({
  name: 'flatten',
  summary: "Copies the parent's data into a clone, so that the clone no longer depends on its parent.",
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    await withImage(await connect(), spec, (image) =>
      withProgress(io, 'Image flatten', flags['no-progress'] === true, (onProgress) => image.flatten({ onProgress, signal: io.signal })),
    )
    return 0
  },
})

const children = rbdCommand({
  name: 'children',
  summary: 'Lists the clones of an image or snapshot.',
  arguments: { 'IMAGE[@SNAP]': IMAGE },
  flags: { all: { short: 'a', help: 'include clones that are in the trash' } },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'maybe')
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { readOnly: true })
    const all = await image.children(spec.snap)
    await image.close()
    const shown = all.filter((child) => child.image !== undefined || flags.all)
    if (io.format === 'plain') {
      for (const { pool, namespace, id, image: name } of shown) {
        io.out(`${specText({ pool, namespace, image: name ?? '', snap: undefined })}${name === undefined ? ` (trash ${id})` : ''}\n`)
      }
    } else {
      json(
        io,
        shown.map(({ pool, namespace, id, image: name }) => ({
          pool,
          pool_namespace: namespace,
          image: name ?? '',
          ...(flags.all ? { id, trash: name === undefined } : {}),
        })),
      )
    }
    return 0
  },
})

export const SNAPSHOT_COMMANDS = [
  snapCreate,
  snapList,
  snapRemove,
  snapProtect,
  snapUnprotect,
  snapRollback,
  snapPurge,
  snapRename,
  clone,
  flatten,
  children,
]
