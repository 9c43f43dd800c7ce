// Replays the journals of a recorded cluster, and rebuilds its data directory as a power cut at a given moment could have left it.
import { closeSync, existsSync, ftruncateSync, linkSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import type { Random } from '../../src/env/mod.ts'
import { type Content, RecordedFile, type Survivors } from './file.ts'
import { Kind, type Note } from './journal.ts'

/**
 * When names are durable. 'ordered', as on ext4 and XFS: their changes become so in their order, and a sync that has to write down a file's size or its
 * making writes down all so far; so does a sync of any folder. 'folder', all that POSIX promises: with a sync of the folder that they are in.
 */
export const nameRules = ['ordered', 'folder'] as const
export type NameRule = (typeof nameRules)[number]

/** undefined: a folder. */
type Names = Map<string, RecordedFile | undefined>
interface NameChange {
  readonly note: Note
  /** The file that receives a name. A link or a rename keeps its file even if the earlier name is lost. */
  readonly file: RecordedFile | undefined
  isDurable: boolean
}

export class Disk {
  readonly #root: string
  readonly #notes: readonly Note[]
  readonly #rule: NameRule
  #next = 0
  readonly #byInode = new Map<number, RecordedFile>()
  readonly #changes: NameChange[] = []
  /** The names that the running programs see. */
  readonly #current: Names = new Map()

  constructor(root: string, notes: readonly Note[], rule: NameRule) {
    this.#root = root
    this.#notes = notes
    this.#rule = rule
  }

  /** Advances to a moment, which is never before the previous one. */
  advance(to: number): void {
    for (let note = this.#notes[this.#next]; note && note.at <= to; note = this.#notes[++this.#next]) this.#play(note)
  }

  /** Returns the files that programs can read although a failed sync has left parts of them unwritten. */
  forgottenFiles(): string[] {
    return [...this.#current].flatMap(([path, file]) => (file?.forgottenPages ? relative(this.#root, path) : []))
  }

  #play(note: Note): void {
    const file = this.#byInode.get(note.inode)
    switch (note.kind) {
      case Kind.write:
      case Kind.truncate:
        file?.change(note)
        return
      case Kind.sync:
        if (this.#rule === 'ordered' && file?.grownAt !== undefined && file.grownAt <= note.began) this.#namesSynced(note.began)
        file?.synced(note.began)
        return
      case Kind.failedSync:
        file?.syncFailed(note.at)
        return
      case Kind.syncFolder:
        this.#namesSynced(note.began, this.#rule === 'folder' ? note.path : undefined)
        return
      default: {
        // An inode's number is used again once its file is gone.
        const made = note.kind === Kind.create ? new RecordedFile(note.at) : undefined
        if (made) this.#byInode.set(note.inode, made)
        const named = made ?? this.#current.get(note.path)
        this.#changes.push({ note, file: named, isDurable: false })
        rename(this.#current, note, named)
      }
    }
  }

  #namesSynced(began: number, folder?: string): void {
    for (const change of this.#changes) {
      if (change.note.at > began) return
      change.isDurable ||= folder === undefined || folder === folderOf(change.note)
    }
  }

  /** Of the changes that no sync has covered none is there, or the first ones: of all, or of each folder. */
  #namesAfterCut(survivors: Survivors, random: Random): Names {
    const names: Names = new Map([[this.#root, undefined]])
    const open = Map.groupBy(
      this.#changes.filter(({ isDurable }) => !isDurable),
      ({ note }) => (this.#rule === 'folder' ? folderOf(note) : ''),
    )
    const there = new Set<NameChange>()
    if (survivors === 'some')
      for (const of of open.values()) for (const change of of.slice(0, random.below(of.length + 1))) there.add(change)
    for (const change of this.#changes) if (change.isDurable || there.has(change)) rename(names, change.note, change.file)
    return names
  }

  /** Writes the cluster's directory as a power cut at this moment leaves it. */
  rebuild(into: string, survivors: Survivors, random: Random): void {
    const names = this.#namesAfterCut(survivors, random)
    rmSync(into, { recursive: true, force: true })
    for (const folder of ['', 'log', 'run']) mkdirSync(join(into, folder), { recursive: true })
    const written = new Map<RecordedFile, string>()
    for (const [path, file] of [...names].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const copy = join(into, relative(this.#root, path))
      if (!existsSync(dirname(copy))) continue // gone with its folder
      const otherName = file && written.get(file)
      if (!file) mkdirSync(copy, { recursive: true })
      else if (otherName) linkSync(otherName, copy)
      else {
        writeContent(copy, file.afterCut(survivors, random))
        written.set(file, copy)
      }
    }
  }
}

function writeContent(path: string, content: Content): void {
  const fd = openSync(path, 'w', 0o600)
  for (const [piece, bytes] of content.pieces) writeSync(fd, bytes, 0, bytes.length, piece * bytes.length)
  ftruncateSync(fd, content.size)
  closeSync(fd)
}

function rename(names: Names, { kind, path, to }: Note, file: RecordedFile | undefined): void {
  switch (kind) {
    case Kind.create:
    case Kind.mkdir:
      names.set(path, file)
      return
    case Kind.unlink:
    case Kind.rmdir:
      names.delete(path)
      return
    case Kind.link:
      names.set(to, file)
      return
    case Kind.rename:
      for (const [name, held] of [...names]) {
        if (name !== path && !name.startsWith(`${path}/`)) continue
        names.delete(name)
        names.set(to + name.slice(path.length), held)
      }
      if (file) names.set(to, file)
  }
}

/** The folder whose sync makes a change of a name durable. */
const folderOf = ({ path, to }: Note): string => dirname(to || path)
