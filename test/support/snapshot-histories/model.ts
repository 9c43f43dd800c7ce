// A model of a directory tree with hard links, open files and snapshots. A snapshot is a description of a subtree that never changes.
import { digestOf, type TreeEntry } from '../file-calls.ts'

/** Paths are relative to the top of the history: '' or '/a/f'. A handle is a number that the history chooses. */
export type Action =
  | readonly ['mkdir' | 'rmdir' | 'unlink' | 'create', path: string]
  | readonly ['link' | 'rename', from: string, to: string]
  | readonly ['symlink', path: string, target: string]
  | readonly ['open', path: string, handle: number]
  | readonly ['close' | 'sync', handle: number]
  | readonly ['write', file: string | number, offset: number, length: number, byte: number]
  | readonly ['truncate', file: string | number, size: number]
  | readonly ['chmod', path: string, mode: number]
  | readonly ['chown', path: string, uid: number, gid: number]
  | readonly ['utimes', path: string, atime: number, mtime: number]
  | readonly ['setxattr', path: string, name: string, value: string]
  | readonly ['removexattr', path: string, name: string]
  | readonly ['snapshot', path: string, name: string]
  | readonly ['remove snapshot' | 'read snapshot', name: string]
export interface Step {
  /** The index of the client. */
  readonly actor: number
  readonly action: Action
}
/** The entries of a tree by their relative paths. The model omits the times that the file system chooses. */
export type Expected = Record<string, Partial<TreeEntry>>

interface Inode {
  readonly type: TreeEntry['type']
  readonly children: Map<string, Inode>
  readonly xattrs: Record<string, string>
  mode: number
  owner: readonly [uid: number, gid: number]
  atime?: number
  mtime?: number
  links: number
  /** The contents of a file, or the target of a symbolic link. */
  data: Buffer
}

const MODES = { file: 0o644, directory: 0o755, symlink: 0o777 }
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'))
const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
const newInode = (type: Inode['type'], data = ''): Inode => ({
  ...{ type, children: new Map(), xattrs: {}, mode: MODES[type] },
  ...{ owner: [0, 0], links: 0, data: Buffer.from(data) },
})

/** libcephfs drops an access time that it has buffered for a directory when it takes the new mtime from Sepiola's MDS. */
function entriesChanged(directory: Inode): void {
  delete directory.mtime
  delete directory.atime
}

function* walk(inode: Inode, path = ''): Generator<[string, Inode]> {
  yield [path, inode]
  for (const [name, child] of inode.children) yield* walk(child, `${path}/${name}`)
}

function describe(top: Inode): Expected {
  const entryOf = ({ type, mode, owner: [uid, gid], atime, mtime, xattrs, links, data }: Inode): Partial<TreeEntry> => ({
    ...{ type, mode, uid, gid, xattrs: { ...xattrs } },
    ...(atime !== undefined && { atime }),
    ...(mtime !== undefined && { mtime }),
    ...(type !== 'directory' && { links, size: data.length, content: type === 'file' ? digestOf(data) : String(data) }),
  })
  return Object.fromEntries([...walk(top)].map(([path, inode]) => [path, entryOf(inode)]))
}

export class TreeModel {
  readonly #top = newInode('directory')
  readonly #handles = new Map<number, { actor: number; file: Inode }>()
  readonly #snapshots = new Map<string, { directory: Inode; expected: Expected }>()

  get tree(): Expected {
    return describe(this.#top)
  }
  get snapshots(): string[] {
    return [...this.#snapshots.keys()]
  }
  /** Returns the contents of a snapshot, and the path at which it is now. */
  snapshot(name: string): { path: string; expected: Expected } {
    const { directory, expected } = this.#snapshots.get(name)!
    return { path: `${this.#pathsOf(directory)[0]}/.snap/${name}`, expected }
  }
  /** The open handles, each with its client. */
  get handles(): [handle: number, actor: number][] {
    return [...this.#handles].map(([handle, { actor }]) => [handle, actor])
  }
  paths(...types: Inode['type'][]): string[] {
    return [...walk(this.#top)].filter(([, { type }]) => types.includes(type)).map(([path]) => path)
  }
  /** Returns all names of the file at a path. */
  namesOf(path: string): string[] {
    return this.#pathsOf(this.#at(path))
  }

  /** Returns false, and changes nothing, if the step would fail. Any selection of a history's steps is therefore a history too. */
  apply({ actor, action }: Step): boolean {
    switch (action[0]) {
      case 'mkdir':
        return this.#add(action[1], newInode('directory'))
      case 'create':
        return this.#add(action[1], newInode('file'))
      case 'symlink':
        return this.#add(action[1], newInode('symlink', action[2]))
      case 'link':
        return this.#at(action[1])?.type === 'file' && this.#add(action[2], this.#at(action[1])!)
      case 'unlink':
      case 'rmdir':
        return this.#isRemovable(action[1], action[0] === 'rmdir') && this.#remove(action[1])
      case 'rename':
        return this.#rename(action[1], action[2])
      case 'open':
        return this.#withFile(actor, action[1], (file) => this.#handles.set(action[2], { actor, file }))
      case 'close':
        return this.#withFile(actor, action[1], () => this.#handles.delete(action[1]))
      case 'sync':
        return this.#withFile(actor, action[1], () => {})
      case 'write':
        return this.#withFile(actor, action[1], (file) => {
          const [, , offset, length, byte] = action
          this.#resize(file, Math.max(file.data.length, offset + length)).fill(byte, offset, offset + length)
        })
      case 'truncate':
        return this.#withFile(actor, action[1], (file) => this.#resize(file, action[2]))
      case 'chmod':
        return this.#withInode(action[1], (inode) => Object.assign(inode, { mode: action[2] }))
      case 'chown':
        return this.#withInode(action[1], (inode) => Object.assign(inode, { owner: [action[2], action[3]] }))
      case 'utimes':
        return this.#withInode(action[1], (inode) => Object.assign(inode, { atime: action[2], mtime: action[3] }))
      case 'setxattr':
        return this.#withInode(action[1], ({ xattrs }) => Object.assign(xattrs, { [action[2]]: action[3] }))
      case 'removexattr':
        return action[2] in (this.#at(action[1])?.xattrs ?? {}) && this.#withInode(action[1], ({ xattrs }) => delete xattrs[action[2]])
      case 'snapshot':
        return this.#snapshot(action[1], action[2])
      case 'remove snapshot':
        return this.#snapshots.delete(action[1])
      case 'read snapshot':
        return this.#snapshots.has(action[1])
    }
  }

  #at(path: string): Inode | undefined {
    return path === '' ? this.#top : this.#at(parentOf(path))?.children.get(nameOf(path))
  }
  #pathsOf(inode: Inode | undefined): string[] {
    return [...walk(this.#top)].filter(([, other]) => other === inode).map(([path]) => path)
  }
  #withFile(actor: number, where: string | number, change: (file: Inode) => unknown): boolean {
    const open = typeof where === 'number' ? this.#handles.get(where) : { actor, file: this.#at(where) }
    if (open?.actor !== actor || open.file?.type !== 'file') return false
    change(open.file)
    return true
  }
  #withInode(path: string, change: (inode: Inode) => unknown): boolean {
    const inode = this.#at(path)
    if (!inode || inode.type === 'symlink') return false
    change(inode)
    return true
  }
  #resize(file: Inode, size: number): Buffer {
    delete file.mtime
    file.data = Buffer.concat([file.data], size)
    return file.data
  }
  #add(path: string, inode: Inode): boolean {
    const parent = this.#at(parentOf(path))
    if (parent?.type !== 'directory' || this.#at(path)) return false
    parent.children.set(nameOf(path), inode)
    entriesChanged(parent)
    inode.links++
    return true
  }
  #isRemovable(path: string, isDirectory: boolean): boolean {
    const inode = this.#at(path)
    if (path === '' || !inode || (inode.type === 'directory') !== isDirectory) return false
    return inode.children.size === 0 && ![...this.#snapshots.values()].some(({ directory }) => directory === inode)
  }
  #remove(path: string): boolean {
    const parent = this.#at(parentOf(path))!
    this.#at(path)!.links--
    entriesChanged(parent)
    return parent.children.delete(nameOf(path))
  }
  #rename(from: string, to: string): boolean {
    const [inode, replaced] = [this.#at(from), this.#at(to)]
    // libcephfs 16 forgets the source after a rename onto the same file, with Ceph too.
    if (!inode || inode === replaced || to.startsWith(`${from}/`) || this.#at(parentOf(to))?.type !== 'directory') return false
    if (replaced && !(this.#isRemovable(to, inode.type === 'directory') && this.#remove(to))) return false
    return this.#remove(from) && this.#add(to, inode)
  }
  #snapshot(path: string, name: string): boolean {
    const directory = this.#at(path)
    if (directory?.type !== 'directory') return false
    this.#snapshots.set(name, { directory, expected: describe(directory) })
    return true
  }
}
