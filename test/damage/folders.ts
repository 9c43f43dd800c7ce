// The folders that a sweep keeps: the filled server, the same server at earlier times, and another server. Trials take their stale and
// misplaced sectors from them.
import { execFileSync } from 'node:child_process'
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'

export type FolderName = 'original' | 'foreign' | `earlier-${number}`
export interface Source {
  readonly folder: FolderName
  readonly file: string
  readonly offset: number
}

/** Unlike Node's copy, this keeps hard links. */
export const copyFolder = (from: string, to: string): void => void execFileSync('cp', ['-a', from, to])

export const filesIn = (dir: string): string[] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((file) => statSync(join(dir, file)).isFile())
    .sort()

export class Folders {
  readonly earlier: FolderName[] = []
  readonly #parent: string

  constructor(parent: string) {
    this.#parent = parent
  }
  pathOf(folder: FolderName): string {
    return join(this.#parent, folder)
  }
  keepEarlier(dir: string): void {
    const name = `earlier-${this.earlier.length}` as const
    copyFolder(dir, this.pathOf(name))
    this.earlier.push(name)
  }
}

/** Reads from a kept folder. Whatever lies beyond a file's end, or in a file that did not exist, is zeros. */
export function bytesAt(folders: Folders, { folder, file, offset }: Source, length: number): Buffer {
  const bytes = Buffer.alloc(length)
  const path = join(folders.pathOf(folder), file)
  if (!existsSync(path)) return bytes
  const fd = openSync(path, 'r')
  try {
    readSync(fd, bytes, 0, length, offset)
  } finally {
    closeSync(fd)
  }
  return bytes
}
