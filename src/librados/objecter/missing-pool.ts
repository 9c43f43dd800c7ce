// The error of an operation in a pool that no longer exists. Its code is that of an absent object, so readers use
// pool/holes.ts to tell the two apart.
import { RadosError } from '../types.ts'

export class MissingPoolError extends RadosError {
  constructor(pool: string | number) {
    super('ENOENT', `pool ${pool} does not exist`)
  }
}
