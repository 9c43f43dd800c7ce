// Detects that an open file has been removed or replaced. Writes to such a file succeed, but are lost when it is closed.
import { type BigIntStats, fstat, stat } from 'node:fs'
import { promisify } from 'node:util'
import { logFailure } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { codeOf } from '../system.ts'

const fs = { fstat: promisify(fstat), stat: promisify(stat) }

/** Where a path leads. An error other than a missing name shows nothing. */
export type Destination = 'same' | 'other' | 'nowhere' | 'unknown'

export class PathCheck {
  readonly #fd: number
  readonly #path: string
  /** Some FUSE file systems report different inode numbers for a path and its descriptor. Only a removal can be detected there. */
  #hasMatched = false

  constructor(fd: number, path: string) {
    this.#fd = fd
    this.#path = path
  }

  async destination(): Promise<Destination> {
    let named: BigIntStats
    try {
      named = await fs.stat(this.#path, { bigint: true })
    } catch (error) {
      return codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR' ? 'nowhere' : 'unknown'
    }
    const open = await fs.fstat(this.#fd, { bigint: true }).catch(logFailure(processLog, `cannot examine ${this.#path}`, 'EBADF'))
    if (!open) return 'unknown'
    const isSame = open.ino === named.ino && open.dev === named.dev
    this.#hasMatched ||= isSame
    return isSame ? 'same' : this.#hasMatched ? 'other' : 'unknown'
  }
}
