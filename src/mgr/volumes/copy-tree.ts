// Copies the tree of a snapshot into a directory, with owners, modes, times, extended attributes, hard links and holes.
// A copy that was interrupted can run again. It skips the files that are complete, which it recognises by their last attribute, the time.
import { Buffer } from 'node:buffer'
import { forEachLimit, unless, utimeOf } from '../../base/mod.ts'
import { constants } from '../../cephfs/mod.ts'
import type { Inode } from '../../cephfs/node/snapshot-tree.ts'
import type { Volume } from './volume.ts'

const FILES_AT_A_TIME = 8
const CHUNK_BYTES = 1 << 20

interface Entry {
  readonly inode: Inode
  readonly from: string
  readonly to: string
}

const typeOf = ({ mode }: Inode): number => mode & constants.S_IFMT
const msOf = ({ sec, nsec }: Inode['mtime']): number => sec * 1000 + nsec / 1e6

class TreeCopy {
  readonly #volume: Volume
  readonly #signal: AbortSignal
  readonly #zeros = Buffer.alloc(CHUNK_BYTES)
  /** The first copy of each file that has several names. */
  readonly #linked = new Map<number, Promise<string>>()

  constructor(volume: Volume, signal: AbortSignal) {
    this.#volume = volume
    this.#signal = signal
  }

  async directory(directory: Entry): Promise<void> {
    const { fs, tree } = this.#volume
    this.#signal.throwIfAborted()
    const entries = (await tree.entriesOf(directory.inode, directory.from)).map(({ name, inode }) => ({
      inode,
      from: `${directory.from}/${name}`,
      to: `${directory.to}/${name}`,
    }))
    // As in Ceph, devices, pipes and sockets are not copied.
    const files = entries.filter(({ inode }) => typeOf(inode) === constants.S_IFREG || typeOf(inode) === constants.S_IFLNK)
    await forEachLimit(files, FILES_AT_A_TIME, (file) => this.#file(file))
    for (const entry of entries.filter(({ inode }) => typeOf(inode) === constants.S_IFDIR)) {
      await unless(fs.mkdir(entry.to, { mode: 0o700 }), 'EEXIST')
      await this.directory(entry)
    }
    await this.#attributes(directory)
  }

  async #file(file: Entry): Promise<void> {
    const { inode, to } = file
    this.#signal.throwIfAborted()
    const first = this.#linked.get(inode.ino)
    if (first) return unless(this.#volume.fs.link(await first, to), 'EEXIST')
    const copied = this.#copy(file).then(() => to)
    if (inode.nlink > 1) this.#linked.set(inode.ino, copied)
    await copied
  }

  async #copy(file: Entry): Promise<void> {
    const { fs } = this.#volume
    const { inode, to } = file
    const there = await unless(fs.lstat(to), 'ENOENT')
    if (there?.size === inode.size && there.mode === inode.mode && Math.abs(there.mtimeMs - msOf(inode.mtime)) < 0.01) return
    if (typeOf(inode) === constants.S_IFREG) await this.#data(file)
    else if (!there) await fs.symlink(inode.symlink, to)
    await this.#attributes(file)
  }

  async #data({ inode: { size }, from, to }: Entry): Promise<void> {
    const { fs } = this.#volume
    await using source = await fs.open(from, 'r')
    await using target = await fs.open(to, 'w', 0)
    let end = 0
    for (let offset = 0; offset < size; offset += CHUNK_BYTES) {
      this.#signal.throwIfAborted()
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - offset))
      const { bytesRead } = await source.read(chunk, 0, chunk.length, offset)
      if (chunk.compare(this.#zeros, 0, bytesRead, 0, bytesRead) === 0) continue
      for (let done = 0; done < bytesRead; ) done += (await target.write(chunk, done, bytesRead - done, offset + done)).bytesWritten
      end = offset + bytesRead
    }
    if (end < size) await target.truncate(size)
    await target.sync()
  }

  async #attributes({ inode, to }: Entry): Promise<void> {
    const { fs, tree } = this.#volume
    // A change of owner clears the set-user-ID bit, so it comes first.
    await fs.lchown(to, inode.uid, inode.gid)
    for (const [name, value] of inode.xattrs) await tree.lsetxattr(to, name, value)
    if (typeOf(inode) !== constants.S_IFLNK) await fs.chmod(to, inode.mode & 0o7777)
    await fs.lutimes(to, utimeOf(msOf(inode.atime)), utimeOf(msOf(inode.mtime)))
  }
}

/** @param to an existing directory. It also receives the quota of `from`. */
export async function copyTree(volume: Volume, from: string, to: string, signal: AbortSignal): Promise<void> {
  const inode = await volume.tree.inodeAt(from)
  await new TreeCopy(volume, signal).directory({ inode, from, to })
  // The quota comes last, because a snapshot can hold more than its quota.
  await volume.fs.setxattr(to, 'ceph.quota', `max_bytes=${inode.quotaMaxBytes} max_files=${inode.quotaMaxFiles}`)
}
