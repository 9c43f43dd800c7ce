// The block files of local OSDs, which a client opens only for reading.
import { logFailure } from '../../base/mod.ts'
import type { DiskFile, Env } from '../../env/mod.ts'

/** Returns the path of an OSD's block file, or undefined if the OSD is not local. */
export type BlockFilePaths = Pick<ReadonlyMap<number, string>, 'get'>

interface OpenFile {
  readonly file: Promise<DiskFile | undefined>
  /** The reads in flight, plus 1 while the file is in the table. */
  users: number
}

export class BlockFiles {
  readonly #env: Pick<Env, 'disk' | 'log'>
  readonly #paths: BlockFilePaths
  readonly #open = new Map<number, OpenFile>()
  #hasWarned = false

  constructor(env: Pick<Env, 'disk' | 'log'>, paths: BlockFilePaths) {
    this.#env = env
    this.#paths = paths
  }

  /** @returns false unless the buffer was filled. */
  async read(osd: number, offset: number, into: Uint8Array): Promise<boolean> {
    const opened = this.#open.get(osd) ?? this.#begin(osd)
    opened.users++
    const bytes = await (await opened.file)?.read(offset, into.length, into).catch(this.#warn)
    this.#leave(opened)
    if (bytes?.length !== into.length) return false
    if (bytes !== into) into.set(bytes)
    return true
  }

  /** Closes each file after its reads. Later reads open it again, so a removed or replaced disk is not kept in use. */
  close(): void {
    for (const opened of this.#open.values()) this.#leave(opened)
    this.#open.clear()
  }

  #begin(osd: number): OpenFile {
    const path = this.#paths.get(osd)
    const opened = { file: path === undefined ? Promise.resolve(undefined) : this.#env.disk.open(path, 'r').catch(this.#warn), users: 1 }
    this.#open.set(osd, opened)
    return opened
  }

  #leave(opened: OpenFile): void {
    if (--opened.users === 0) opened.file.then((file) => file?.close()).catch(logFailure(this.#env.log, 'cannot close a block file'))
  }

  readonly #warn = (error: unknown): undefined => {
    if (!this.#hasWarned) this.#env.log.warn({ err: String(error) }, "cannot read an OSD's block file directly; reading through the OSD")
    this.#hasWarned = true
  }
}
