// TreeWriter: creates the directories, files and links of a backed-up tree.
import { forEachLimit, SepiolaError, utimeOf } from '../../base/mod.ts'
import { constants, type FileSystem } from '../../cephfs/mod.ts'
import { snapshotTree } from '../../cephfs/node/snapshot-tree.ts'
import { objectToFile } from '../../librados/mod.ts'
import { hasCode } from '../errors.ts'
import { readObject } from '../object-data.ts'
import { jsonIn, numberIn, objectIn } from '../records.ts'
import type { RestoreContext, SectionReader } from '../section.ts'
import { type EntryRecord, isObjectKey, keyOf, OBJECT_MARK, pathOf } from './types.ts'

const FILES_AT_A_TIME = 16
const OBJECTS_AT_A_TIME = 4

interface Entry extends EntryRecord {
  /** The path below the top of the tree, or '' for the top itself. */
  readonly path: string
  readonly key: Uint8Array
}

const isDirectory = ({ mode }: EntryRecord): boolean => (mode & constants.S_IFMT) === constants.S_IFDIR

/** Yields an entry of the backup and everything below it. A directory comes before its entries. */
export async function* entriesOf(section: SectionReader, top: string): AsyncGenerator<Entry> {
  const topKey = keyOf(top)
  for await (const record of section.records(topKey)) {
    const rest = record.key.subarray(topKey.byteLength)
    // The siblings whose names begin with the top's name come last.
    if (rest.byteLength > 0 && rest[0] !== 0) return
    if (!isObjectKey(rest)) yield { ...jsonIn<EntryRecord>(record), path: pathOf(rest), key: record.key }
  }
}

export class TreeWriter {
  readonly #context: RestoreContext
  readonly #fs: FileSystem
  /** The first name of each inode that has several. */
  readonly #linked = new Map<number, Promise<string>>()

  constructor(context: RestoreContext, fs: FileSystem) {
    this.#context = context
    this.#fs = fs
  }

  /** @param isRoot whether the top stands in for the root, and its entries will be moved there. */
  async write(section: SectionReader, top: string, destination: string, isRoot: boolean): Promise<void> {
    const fs = this.#fs
    const files = async function* (writer: TreeWriter): AsyncGenerator<Entry> {
      for await (const entry of entriesOf(section, top)) {
        writer.#context.signal.throwIfAborted()
        if (isDirectory(entry)) {
          await fs.mkdir(destination + entry.path, { mode: 0o700 })
          await writer.#setLayout(destination + entry.path, entry)
        } else if (isRoot && entry.path === '')
          throw new SepiolaError('ENOTDIR', `${top} is not a directory, so it cannot be restored as /`)
        else yield entry
      }
    }
    await forEachLimit(files(this), FILES_AT_A_TIME, (entry) => this.#writeFile(section, entry, destination + entry.path))
    // Creating entries changes a directory's time, and a quota could refuse them. Moving entries out of a quota is refused too.
    await forEachLimit(entriesOf(section, top), FILES_AT_A_TIME, async (entry) => {
      if (isDirectory(entry) && !(isRoot && entry.path === '')) await this.#setAttributes(destination + entry.path, entry)
    })
  }

  async setRoot(section: SectionReader, top: string): Promise<void> {
    const entry: Entry = (await entriesOf(section, top).next()).value
    await this.#setLayout('/', entry)
    await this.#setAttributes('/', entry)
  }

  async #writeFile(section: SectionReader, entry: Entry, path: string): Promise<void> {
    const first = entry.inode === undefined ? undefined : this.#linked.get(entry.inode)
    if (first) return this.#fs.link(await first, path)
    const created = entry.target === undefined ? this.#writeData(section, entry, path) : this.#fs.symlink(entry.target, path)
    const finished = created.then(() => this.#setAttributes(path, entry)).then(() => path)
    if (entry.inode !== undefined) this.#linked.set(entry.inode, finished)
    await finished
  }

  async #writeData(section: SectionReader, entry: Entry, path: string): Promise<void> {
    const { striping, size = 0 } = entry
    const file = await this.#fs.open(path, 'wx', 0o600)
    try {
      await this.#setLayout(path, entry)
      let end = 0
      if (striping)
        await forEachLimit(section.records(Buffer.concat([entry.key, OBJECT_MARK])), OBJECTS_AT_A_TIME, async (record) => {
          for await (const { offset, data } of readObject(this.#context, objectIn(record)))
            for (const extent of objectToFile(striping, numberIn(record.key), offset, data.byteLength)) {
              for (let done = 0; done < extent.length; )
                done += (await file.write(data, extent.at + done, extent.length - done, extent.offset + done)).bytesWritten
              end = Math.max(end, extent.offset + extent.length)
            }
        })
      if (end < size) await file.truncate(size)
    } finally {
      await file.close()
    }
  }

  async #setLayout(path: string, entry: Entry): Promise<void> {
    const { layout } = entry
    if (layout === undefined) return
    const name = isDirectory(entry) ? 'ceph.dir.layout' : 'ceph.file.layout'
    try {
      await this.#fs.setxattr(path, name, layout)
    } catch (error) {
      if (!hasCode(error, 'EINVAL', 'ENOENT')) throw error
      const [word = '', pool] = / pool=(\S+)/.exec(layout) ?? []
      this.#context.note(`${pool} is not a data pool of the file system, so its files are restored to the default pool`)
      await this.#fs.setxattr(path, name, layout.replace(word, ''))
    }
  }

  async #setAttributes(path: string, { uid, gid, mode, mtimeMs, xattrs = [], quota, target }: Entry): Promise<void> {
    const fs = this.#fs
    for (const [name, value] of xattrs) await snapshotTree(fs).lsetxattr(path, name, Buffer.from(value, 'base64'))
    if (quota !== undefined) await fs.setxattr(path, 'ceph.quota', quota)
    // A change of owner clears the set-user-ID bit, so it comes first.
    await fs.lchown(path, uid, gid)
    if (target === undefined) await fs.chmod(path, mode & 0o7777)
    await fs.lutimes(path, utimeOf(mtimeMs), utimeOf(mtimeMs))
  }
}
