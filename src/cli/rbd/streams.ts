// The `rbd` commands that stream or summarise image data: export, import, export-diff, import-diff, merge-diff, diff and du.

import { stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { isCode, RadosError } from '../../librados/mod.ts'
import { Image, RBD, type Usage } from '../../rbd/mod.ts'
import * as imports from '../../rbd/pool/import.ts'
import { hasRemovalMark } from '../../rbd/stored.ts'
import { HIDDEN_VALUE } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { fileError, intoFile, readAll, writeFully } from '../common/streams.ts'
import { bytesText, json, table, withProgress } from '../common/text.ts'
import { CREATE_FLAGS, DESTINATION_FLAGS, IMAGE, rbdCommand } from './command.ts'
import { createOptions, destSpec, imageSpec, openIo, poolSpec } from './spec.ts'

const FILE = 'a local file; - means standard input or output'
const FORMAT_FLAGS = {
  'export-format': { value: '1|2', help: 'the file format: 1 is raw data (the default), and 2 includes snapshots' },
  path: HIDDEN_VALUE,
}
const DIFF_FLAGS = {
  'from-snap': { value: 'SNAP', help: 'include only the changes since this snapshot' },
  'whole-object': { help: 'report each changed object as changed in full' },
}

function exportFormat(text: string | undefined): 1 | 2 {
  if (text === undefined || text === '1') return 1
  if (text === '2') return 2
  throw new UsageError(`invalid value '${text}' for --export-format: expected 1 or 2`)
}
const exportImage = rbdCommand({
  name: 'export',
  summary: 'Exports an image to a file.',
  arguments: { 'IMAGE[@SNAP]': IMAGE, FILE },
  flags: FORMAT_FLAGS,
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'maybe')
    const format = exportFormat(flags['export-format'])
    const path = args[1] ?? flags.path ?? spec.image
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { snapshot: spec.snap, readOnly: true })
    try {
      await withProgress(io, 'Exporting image', flags['no-progress'] === true, (onProgress) =>
        intoFile(path, io, async (write, file) => {
          const options = { onProgress, signal: io.signal }
          if (format === 2) for await (const chunk of image.exportReadable(options)) await write(chunk)
          else if (!file) for await (const chunk of image.readable(options)) await write(chunk)
          else {
            // Holes in the image become holes in the file.
            for await (const { offset, data } of image.sparse(options)) if (data) await writeFully(file, data, offset)
            await file.truncate(image.size)
          }
        }),
      )
    } finally {
      await image.close()
    }
    return 0
  },
})

const importImage = rbdCommand({
  name: 'import',
  summary: 'Creates an image from a file.',
  arguments: { FILE, '[IMAGE]': IMAGE },
  flags: { ...FORMAT_FLAGS, ...CREATE_FLAGS, ...DESTINATION_FLAGS, 'sparse-size': HIDDEN_VALUE },
  async run({ args, flags, usage, io, connect }) {
    const path = args[0] ?? flags.path
    if (path === undefined) throw new UsageError(`rbd import requires a file name, or - for standard input; usage: ${usage}`)
    const format = exportFormat(flags['export-format'])
    const name = args[1] ?? flags.dest ?? flags.image ?? (path === '-' ? undefined : basename(path))
    if (name === undefined) throw new UsageError('rbd import requires an image name when it reads standard input')
    const spec = destSpec(flags, name, flags)
    const options = createOptions(flags)
    const size =
      path === '-'
        ? undefined
        : await stat(path).then(
            (found) => (found.isFile() ? found.size : undefined),
            (error) => fileError(path, error),
          )
    const pool = await openIo(await connect(), spec)
    await withProgress(io, 'Importing image', flags['no-progress'] === true, (onProgress) => {
      const source = readAll(path, io)
      const call = { ...options, onProgress, signal: io.signal }
      // Unlike those of `RBD`, these functions wait until an interrupted import is removed. The watchdog limits that.
      return format === 2
        ? imports.importImage(pool, spec.image, source, call)
        : imports.importRaw(pool, spec.image, source, { ...call, size })
    })
    return 0
  },
})

const exportDiff = rbdCommand({
  name: 'export-diff',
  summary: 'Exports the changes since a snapshot, or since the image was created.',
  arguments: { 'IMAGE[@SNAP]': IMAGE, FILE },
  flags: { ...DIFF_FLAGS, path: HIDDEN_VALUE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'maybe')
    const path = args[1] ?? flags.path
    if (path === undefined) throw new UsageError('rbd export-diff requires a file name, or - for standard output')
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { snapshot: spec.snap, readOnly: true })
    try {
      await withProgress(io, 'Exporting image', flags['no-progress'] === true, (onProgress) =>
        intoFile(path, io, async (write) => {
          const options = { fromSnapshot: flags['from-snap'], wholeObject: flags['whole-object'], onProgress, signal: io.signal }
          for await (const chunk of image.diffReadable(options)) await write(chunk)
        }),
      )
    } finally {
      await image.close()
    }
    return 0
  },
})

const importDiff = rbdCommand({
  name: 'import-diff',
  summary: "Applies a diff from 'rbd export-diff' to an image.",
  arguments: { FILE, IMAGE },
  flags: { path: HIDDEN_VALUE, 'sparse-size': HIDDEN_VALUE },
  async run({ args, flags, io, connect }) {
    const path = args[0] ?? flags.path
    if (path === undefined) throw new UsageError('rbd import-diff requires a file name, or - for standard input')
    const spec = imageSpec(flags, args[1], 'none')
    const image = await Image.open(await openIo(await connect(), spec), spec.image)
    try {
      await withProgress(io, 'Importing image diff', flags['no-progress'] === true, (onProgress) =>
        RBD.importDiff(image, readAll(path, io), { onProgress, signal: io.signal }),
      )
    } finally {
      await image.close()
    }
    return 0
  },
})

const mergeDiff = rbdCommand({
  name: 'merge-diff',
  summary: 'Merges two consecutive diffs into one.',
  arguments: {
    FIRST: 'the file that contains the earlier diff; - means standard input',
    SECOND: 'the file that contains the later diff; - means standard input',
    FILE,
  },
  minArguments: 2,
  flags: { path: HIDDEN_VALUE },
  async run({ args, flags, usage, io }) {
    const [first = '', second = '', path = flags.path] = args
    if (path === undefined) throw new UsageError(`missing output file for the merged diff; usage: ${usage}`)
    if (first === '-' && second === '-') throw new UsageError('only one of the diffs can come from standard input')
    await intoFile(path, io, async (write) => {
      for await (const chunk of RBD.mergeDiffs(readAll(first, io), readAll(second, io))) {
        io.signal.throwIfAborted()
        await write(chunk)
      }
    })
    return 0
  },
})

const diff = rbdCommand({
  name: 'diff',
  summary: 'Lists the extents that have changed since a snapshot, or since the image was created.',
  arguments: { 'IMAGE[@SNAP]': IMAGE },
  flags: DIFF_FLAGS,
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'maybe')
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { snapshot: spec.snap, readOnly: true })
    const rows: { offset: number; length: number; exists: boolean }[] = []
    try {
      for await (const extent of image.diffIterate({
        fromSnapshot: flags['from-snap'],
        wholeObject: flags['whole-object'],
        signal: io.signal,
      }))
        rows.push(extent)
    } finally {
      await image.close()
    }
    if (io.format !== 'plain') {
      json(
        io,
        rows.map(({ offset, length, exists }) => ({ offset, length, exists: String(exists) })),
      )
    } else if (rows.length > 0) {
      io.out(
        table(
          ['Offset', 'Length', 'Type'],
          rows.map(({ offset, length, exists }) => [String(offset), String(length), exists ? 'data' : 'zero']),
        ),
      )
    }
    return 0
  },
})

const diskUsage = rbdCommand({
  name: 'du',
  aliases: ['disk-usage'],
  summary: 'Shows the provisioned and used space of images.',
  arguments: { '[IMAGE[@SNAP]]': IMAGE },
  flags: {
    'from-snap': DIFF_FLAGS['from-snap'],
    exact: { help: 'examine the objects instead of the object map' },
    'merge-snapshots': { help: 'show one line for an image and all its snapshots' },
  },
  async run({ args, flags, io, connect }) {
    const named = args[0] ?? flags.image
    const rados = await connect()
    // The argument is always an image spec. Use --pool to report on a whole pool.
    const spec = named === undefined ? undefined : imageSpec(flags, named, 'maybe')
    const pool = await openIo(rados, spec ?? poolSpec(flags, undefined))
    const images = (await RBD.list(pool)).filter(({ name }) => !spec || name === spec.image)
    if (spec && images.length === 0) throw new RadosError('ENOENT', `image ${spec.pool}/${spec.image} does not exist`)
    const rows: { name: string; id: string; usage: Usage }[] = []
    for (const { name, id } of images) {
      const options = { snapshot: spec?.snap, fromSnapshot: flags['from-snap'], exact: flags.exact, signal: io.signal }
      const found = await RBD.usage(pool, name, options).catch(async (error: unknown) => {
        if (spec || !isCode(error, 'ENOENT') || !(await hasRemovalMark(pool, id))) throw error
        io.err(`warning: skipping image ${name}, whose removal has begun`)
        return []
      })
      const head = found.at(-1)
      const merged = flags['merge-snapshots'] && head ? [{ ...head, used: found.reduce((sum, { used }) => sum + used, 0) }] : found
      rows.push(...merged.map((usage) => ({ name, id, usage })))
    }
    const used = rows.reduce((sum, { usage }) => sum + usage.used, 0)
    const provisioned = rows.reduce(
      (sum, { usage }) => sum + (usage.snapshot === undefined || rows.length === 1 ? usage.provisioned : 0),
      0,
    )
    if (io.format !== 'plain') {
      const shown = rows.map(({ name, id, usage }) => ({
        name,
        id,
        ...(usage.snapshot === undefined ? {} : { snapshot: usage.snapshot, snapshot_id: usage.snapshotId }),
        provisioned_size: usage.provisioned,
        used_size: usage.used,
      }))
      json(io, { images: shown, ...(spec ? {} : { total_provisioned_size: provisioned, total_used_size: used }) })
      return 0
    }
    const lines = rows.map(({ name, usage }) => [
      `${name}${usage.snapshot === undefined ? '' : `@${usage.snapshot}`}`,
      bytesText(usage.provisioned),
      bytesText(usage.used),
    ])
    if (rows.length > 1) lines.push(['<TOTAL>', bytesText(provisioned), bytesText(used)])
    io.out(table(['NAME', '>PROVISIONED', '>USED'], lines))
    return 0
  },
})

export const STREAM_COMMANDS = [exportImage, importImage, exportDiff, importDiff, mergeDiff, diff, diskUsage]
