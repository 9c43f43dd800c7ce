// `sepiola cluster snapshot` and `restore`.

import { statSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'
import { restoreDirectory, saveDirectory } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { startCommand } from '../../datadir/running.ts'
import { parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { bytesText } from '../common/text.ts'

export async function runState(verb: 'snapshot' | 'restore', argv: readonly string[], dir: string, io: CliIo): Promise<number> {
  const [file = ''] = parseFlags(argv, {}, { min: 1, max: 1, usage: `sepiola cluster ${verb} FILE` }).positionals
  if (file === '' || file === '-')
    throw new UsageError(`sepiola cluster ${verb} requires a file name; standard input and output are not supported`)
  if (io.runner)
    throw new SepiolaError('EINVAL', `'sepiola cluster ${verb}' needs access to local files; run it in a terminal on the cluster's machine`)
  if (verb === 'restore') {
    const isRunning = await restoreDirectory(dir, file, io.signal)
    io.err(`restored ${file}${isRunning ? '' : `; start the cluster with ${startCommand(dir)}`}`)
    return 0
  }
  const within = relative(dir, resolve(file))
  if (!isAbsolute(within) && !/^\.\.([/\\]|$)/.test(within))
    throw new UsageError(`cannot save the snapshot to ${file}: it is inside the data directory; choose a path outside ${dir}`)
  // Check this before any daemon is stopped.
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory())
    throw new SepiolaError('EISDIR', `${file} is a directory; specify a file name`)
  await saveDirectory(dir, file, io.signal)
  io.err(`saved the cluster to ${file} (${bytesText(statSync(file).size)}); the file contains the cluster's secret keys`)
  return 0
}
