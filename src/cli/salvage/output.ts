// The folder that `sepiola salvage` writes. A key becomes a path below it. A name that a file system cannot hold, or that is taken, is
// changed and gets a digest as its suffix, so no key can leave the folder or replace another key's file. A file gets its name only when it is
// complete.
import { hash } from 'node:crypto'
import { appendFileSync, closeSync, ftruncateSync, futimesSync, lstatSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs'
import { join, sep } from 'node:path'
import { syncAll } from '../../datadir/files.ts'
import { removeFile, renameOverSync } from '../../env/node/mod.ts'
import type { Chunk } from './content.ts'

/** The folder for everything but the current and complete objects. No S3 bucket can have this name. */
export const EXTRAS = '_salvage'
export const [ALL_LIST, PROBLEM_LIST] = [`${EXTRAS}/objects.jsonl`, `${EXTRAS}/problems.jsonl`]
const NAME_BYTES_MAX = 255
const KEPT_BYTES = 180
const SYNCED_AT_ONCE = 256
/** The errors of a name that this file system cannot hold. */
const BAD_NAME = ['ENAMETOOLONG', 'EINVAL', 'EILSEQ', 'ENOENT']

const isUnsafe = (character: string): boolean =>
  character < ' ' || character === '\x7f' || !character.isWellFormed() || (sep === '\\' && '\\:*?"<>|'.includes(character))
const isDevice = (name: string): boolean => sep === '\\' && /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)|[. ]$/i.test(name)
const isUsable = (name: string): boolean =>
  !['', '.', '..'].includes(name) && Buffer.byteLength(name) <= NAME_BYTES_MAX && ![...name].some(isUnsafe) && !isDevice(name)

/** Returns the name for an attempt. The first attempt keeps a usable name as it is. */
function nameFor(text: string, attempt: number): string {
  if (attempt === 0 && isUsable(text)) return text
  let kept = ''
  for (const character of text) {
    if (Buffer.byteLength(kept + character) > KEPT_BYTES) break
    kept += isUnsafe(character) || (kept === '' && character === '.') ? '_' : character
  }
  return `${isDevice(kept) ? '_' : ''}${kept}~${hash('sha256', JSON.stringify([text, attempt])).slice(0, 8)}`
}

export class Output {
  readonly #root: string
  readonly #incoming: string
  readonly #unsynced = new Set<string>()

  constructor(root: string) {
    this.#root = root
    this.#incoming = join(root, EXTRAS, 'incomplete')
    mkdirSync(join(root, EXTRAS), { recursive: true, mode: 0o700 })
    for (const list of [ALL_LIST, PROBLEM_LIST]) writeFileSync(join(root, list), '', { flag: 'wx', mode: 0o600 })
  }

  /** Adds a line to a list. */
  list(name: string, entry: object): void {
    appendFileSync(join(this.#root, name), `${JSON.stringify(entry)}\n`)
  }

  /** Writes an object's readable chunks to a file that has no name yet. Other ranges become holes. */
  async receive(chunks: AsyncIterable<Chunk>, size: number, mtimeMs: number): Promise<void> {
    const fd = openSync(this.#incoming, 'w', 0o600)
    try {
      for await (const { offset, bytes } of chunks) {
        if (typeof bytes === 'string') continue
        for (let done = 0; done < bytes.length; ) done += writeSync(fd, bytes, done, bytes.length - done, offset + done)
      }
      ftruncateSync(fd, size)
      futimesSync(fd, mtimeMs / 1000, mtimeMs / 1000)
    } finally {
      closeSync(fd)
    }
  }

  /** Creates folders, and returns their path below the root. @param base a path that needs no escaping. */
  folder(base: readonly string[], names: readonly string[]): string {
    const made = [...base]
    mkdirSync(join(this.#root, ...made), { recursive: true, mode: 0o700 })
    for (const text of names) {
      for (let attempt = 0; ; attempt++) {
        const name = nameFor(text, attempt)
        const found = lstatSync(join(this.#root, ...made, name), { throwIfNoEntry: false })
        if ((found && !found.isDirectory()) || (made.length === 0 && name.toLowerCase() === EXTRAS)) continue
        if (!found) mkdirSync(join(this.#root, ...made, name), { mode: 0o700 })
        if (!found) this.#unsynced.add(join(this.#root, ...made))
        made.push(name)
        break
      }
    }
    return made.join('/')
  }

  /** Gives the received file its name. @returns its path below the root. */
  async keep(base: readonly string[], bucket: string, key: string): Promise<string> {
    const names = key.split('/')
    let path: string
    try {
      path = this.#place(this.folder(base, [bucket, ...names.slice(0, -1)]), names.at(-1) as string)
    } catch (error) {
      if (!BAD_NAME.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      path = this.#place(this.folder(base, [bucket]), `~${hash('sha256', JSON.stringify(key))}`)
    }
    if (this.#unsynced.size >= SYNCED_AT_ONCE) await this.#sync()
    return path
  }
  #place(folder: string, text: string): string {
    for (let attempt = 0; ; attempt++) {
      const path = `${folder}/${nameFor(text, attempt)}`
      if (lstatSync(join(this.#root, path), { throwIfNoEntry: false })) continue
      renameOverSync(this.#incoming, join(this.#root, path))
      this.#unsynced.add(join(this.#root, path)).add(join(this.#root, folder))
      return path
    }
  }

  async #sync(): Promise<void> {
    await syncAll(this.#unsynced)
    this.#unsynced.clear()
  }
  /** Makes everything durable. */
  async finish(): Promise<void> {
    removeFile(this.#incoming)
    for (const path of [ALL_LIST, PROBLEM_LIST, EXTRAS, '']) this.#unsynced.add(join(this.#root, path))
    await this.#sync()
  }
}
