// `sepiola cluster snapshot` and `restore`.

import { statSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'
import { restoreDirectory, saveDirectory } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { commandWord } from '../../env/node/mod.ts'
import { parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { bytesText } from '../common/text.ts'

export async function runState(verb: 'snapshot' | 'restore', argv: readonly string[], dir: string, io: CliIo): Promise<number> {
  const [file = ''] = parseFlags(argv, {}, { min: 1, max: 1, usage: `sepiola cluster ${verb} FILE` }).positionals
  if (file === '' || file === '-') throw new UsageError(`sepiola cluster ${verb} takes the name of a file`)
  if (io.runner)
    throw new SepiolaError('EINVAL', `a state is a file on the cluster's machine: run 'sepiola cluster ${verb}' in a terminal there`)
  if (verb === 'restore') {
    const isRunning = await restoreDirectory(dir, file, io.signal)
    io.err(`restored ${file}${isRunning ? '' : `: 'sepiola up --dir ${commandWord(dir)}' starts the cluster`}`)
    return 0
  }
  const within = relative(dir, resolve(file))
  if (!isAbsolute(within) && !/^\.\.([/\\]|$)/.test(within))
    throw new UsageError(`${file} is in the cluster's own directory: name a place outside ${dir}`)
  // Known before any daemon is stopped.
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) throw new SepiolaError('EISDIR', `${file} is a folder: name a file`)
  await saveDirectory(dir, file, io.signal)
  io.err(`saved the cluster to ${file} (${bytesText(statSync(file).size)}); it holds the cluster's keys`)
  return 0
}
