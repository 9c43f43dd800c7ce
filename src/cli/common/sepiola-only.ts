// The refusal of commands that need Sepiola's own protocol.
import { SepiolaError } from '../../base/errors.ts'
import type { Connect } from './io.ts'

/** Returns a connector that fails before the command has sent anything, if the connection uses Ceph's protocol. */
export const sepiolaOnly =
  (connect: Connect, command: string, instead: string): Connect =>
  async (options) => {
    const rados = await connect(options)
    if (rados.protocol === 'ceph') throw new SepiolaError('EOPNOTSUPP', `'${command}' is not supported on Ceph; ${instead}`)
    return rados
  }
