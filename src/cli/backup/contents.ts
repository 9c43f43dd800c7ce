// `sepiola backup contents` and `sepiola backup extract`: list the items of a backup, or write them as plain files. Neither needs a cluster.

import { resolve } from 'node:path'
import type { Item, visitContents } from '../../backup/mod.ts'
import { isoStamp, SepiolaError } from '../../base/mod.ts'
import { PARTIAL } from '../common/exit-code.ts'
import { assertEmptyFolder, FileTree } from '../common/file-tree.ts'
import type { CliIo } from '../common/io.ts'
import { bytesText, counted, printable } from '../common/text.ts'
import { BACKUP, backupCommand, PART_FLAGS, print, reporter, selectionOf, TARGET } from './command.ts'
import { loadBackups, READING_FLAGS, withRepository } from './repository.ts'

const SIZE_COLUMNS = 14

function optionsOf(io: CliIo, values: Parameters<typeof selectionOf>[0]): Omit<Parameters<typeof visitContents>[1], 'visit' | 'kinds'> {
  const { onNote, warn } = reporter(io)
  return {
    id: values.backup,
    selection: selectionOf(values),
    signal: io.signal,
    onNote,
    onLost: ({ name, reason }) => warn(name, reason),
  }
}

/** Prints each item when it is found, so that memory does not grow with the backup. */
export const contents = backupCommand({
  name: 'contents',
  summary: 'Lists the objects, versions, files and images in a backup.',
  arguments: { TARGET },
  flags: { backup: BACKUP, ...PART_FLAGS, ...READING_FLAGS },
  async run({ args: [target = ''], flags, io }) {
    const options = optionsOf(io, flags)
    let separator = '['
    const visit = ({ name, type, size, modifiedMs }: Item): void => {
      const modified = modifiedMs === undefined ? undefined : isoStamp(Math.floor(modifiedMs))
      const date = modified?.replace(/\.\d+/, '') ?? '-'
      if (io.format === 'plain') io.out(`${date.padEnd(20)} ${String(size).padStart(SIZE_COLUMNS)}  ${printable(name)}\n`)
      else io.out(`${separator}\n${JSON.stringify({ name, type, size, modified })}`)
      separator = ','
    }
    const { allKinds, visitContents } = await loadBackups()
    const { items, lost } = await withRepository(target, flags, io, (repository) =>
      visitContents(repository, { ...options, kinds: allKinds, visit }),
    )
    if (io.format !== 'plain') io.out(items === 0 ? '[]\n' : '\n]\n')
    return lost.length > 0 ? PARTIAL : 0
  },
})

/** @returns the item's path below the tree's root. */
async function write(tree: FileTree, item: Item): Promise<string> {
  if (item.type === 'directory') return tree.folder([], item.path)
  if (item.target !== undefined) tree.receiveLink(item.target)
  else await tree.receive(item.data(), item)
  return tree.keep([], item.path)
}

export const extract = backupCommand({
  name: 'extract',
  summary: 'Writes a backup, or one part of it, as plain files. The exit code is 3 if some items are missing.',
  arguments: { TARGET, FOLDER: 'a new or empty folder' },
  flags: { backup: BACKUP, ...PART_FLAGS, ...READING_FLAGS },
  async run({ args: [target = '', out = ''], flags, io }) {
    const options = optionsOf(io, flags)
    assertEmptyFolder(out)
    const { onNote, show } = reporter(io)
    let tree: FileTree | undefined
    let bytes = 0
    async function visit(item: Item): Promise<void> {
      tree ??= new FileTree(resolve(out), '.incomplete')
      const path = await write(tree, item)
      if (path !== item.path.join('/')) onNote(`${item.name} is in ${path}, because its name is taken or is no valid file name`)
      bytes += item.type === 'directory' ? 0 : item.size
      show(() => `wrote ${bytesText(bytes)}`)
    }
    const { allKinds, visitContents } = await loadBackups()
    const { id, items, lost } = await withRepository(target, flags, io, (repository) =>
      visitContents(repository, { ...options, kinds: allKinds, visit }).finally(() => tree?.finish()),
    ).catch((cause: NodeJS.ErrnoException) => {
      if (cause.code !== 'ENOSPC' && cause.code !== 'EDQUOT') throw cause
      throw new SepiolaError(cause.code, `the file system of ${out} is full; choose another folder, or extract one part at a time`, {
        cause,
      })
    })
    const rest = lost.length > 0 ? `; INCOMPLETE: the warnings name ${counted(lost.length, 'item')}` : ''
    print(
      io,
      { id, items, bytes, complete: lost.length === 0, not_extracted: lost },
      `extracted ${counted(items, 'item')} with ${bytesText(bytes)} from backup ${id} to ${out}${rest}\n`,
    )
    return lost.length > 0 ? PARTIAL : 0
  },
})
