// Declares a `backup` command, and has the flags, the selection of a part and the output that several of them share.

import type { Selection } from '../../backup/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { type Command, command, type Declaration, type Flags, inGroup, type NoFlags } from '../common/declaration.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import { json, printable } from '../common/text.ts'
import { type RepositoryFlags, withTarget } from './repository.ts'

export const TARGET =
  'a folder, or http[s]://HOST[:PORT]/BUCKET[/FOLDER] with the key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or in a profile'

/** @throws UsageError. */
function refuseRepeatedFlags(argv: readonly string[]): readonly string[] {
  const given = argv.flatMap((arg) => /^--[\w-]+/.exec(arg) ?? [])
  const repeated = given.find((flag, i) => given.indexOf(flag) !== i)
  if (repeated) throw new UsageError(`${repeated} can be given only once`)
  return argv
}

export const backupCommand = <const F extends Flags = NoFlags>({ run, ...syntax }: Declaration<F>): Command =>
  command<F>({
    prefix: 'sepiola backup',
    prepare: refuseRepeatedFlags,
    ...syntax,
    async run(call) {
      const connect = sepiolaOnly(call.connect, 'backup', "use 'sepiola migrate' to copy data")
      const [target] = call.args
      if (syntax.arguments?.['TARGET'] !== TARGET || !target) return run({ ...call, connect })
      // The code that works on a repository gives advice without knowing how the user has named the repository.
      const complete = (text: string): string => withTarget(target, call.flags as RepositoryFlags, text)
      try {
        return await run({ ...call, connect, io: { ...call.io, err: (text) => call.io.err(complete(text)) } })
      } catch (error) {
        if (error instanceof SepiolaError) error.message = complete(error.message)
        throw error
      }
    },
  })

export const DRY_RUN = { help: 'show what would be done, and change nothing' }
export const KEEP_FLAGS = {
  'keep-last': { value: 'N', help: 'keep the latest N backups' },
  'keep-daily': { value: 'N', help: 'keep the latest backup of each of the last N days that have a backup (UTC)' },
  'keep-weekly': { value: 'N', help: 'the same for weeks, which start on Monday' },
  'keep-monthly': { value: 'N', help: 'the same for months' },
}

const PARTS = { bucket: 'bucket', image: 'image', directory: 'directory', file: 'directory', pool: 'pool' } as const
export const BACKUP = {
  value: 'ID',
  help: 'the backup to read (default: the latest; if clusters share TARGET, a part comes from the latest of this cluster)',
}
export const PART_TITLE = 'Parts (one at a time)'
export const PART_FLAGS = inGroup(PART_TITLE, {
  bucket: { value: 'NAME', help: 'only this S3 bucket' },
  key: { value: 'KEY', help: 'only the versions of this key; a restore adds them to the bucket if it exists; requires --bucket' },
  prefix: { value: 'PREFIX', help: 'the same for all keys that begin with this text, instead of --key' },
  image: { value: 'IMAGE', help: 'only this block image, given as POOL/[NAMESPACE/]IMAGE' },
  directory: { value: 'PATH', help: 'only this directory, given as /PATH or FILE-SYSTEM:/PATH' },
  file: { value: 'PATH', help: 'only this file, given in the same way' },
  pool: { value: 'NAME', help: 'only this pool, with its images' },
})
type PartValues = { readonly [flag in keyof typeof PART_FLAGS | 'backup' | 'as']?: string | undefined } & {
  readonly users?: boolean | undefined
}

/** Returns undefined for the whole backup. @throws UsageError. */
export function selectionOf(values: PartValues): Selection | undefined {
  const { key, prefix, as } = values
  const [flag, other] = ([...Object.keys(PARTS), 'users'] as (keyof typeof PARTS | 'users')[]).filter((name) => values[name] !== undefined)
  if (other) throw new UsageError(`--${flag} cannot be used with --${other}; choose one part at a time`)
  if (key !== undefined && prefix !== undefined) throw new UsageError('--key cannot be used with --prefix')
  if ((key ?? prefix) !== undefined && flag !== 'bucket')
    throw new UsageError(`--${key === undefined ? 'prefix' : 'key'} requires --bucket`)
  if (key === '') throw new UsageError('--key is empty: expected the key of an object')
  if (as !== undefined && (!flag || flag === 'users'))
    throw new UsageError('--as requires --bucket, --image, --directory, --file or --pool')
  if (flag === 'users') return { type: flag, name: '' }
  return flag && { type: PARTS[flag], name: values[flag] as string, as, key, prefix }
}

export const print = (io: CliIo, value: unknown, text: string): void => (io.format === 'plain' ? io.out(text) : json(io, value))
export const timeText = (stamp: string): string => stamp.replace(/\.\d+/, '')
export const lines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('')

/** Returns the callbacks for notes, for problems with single items, and for a progress line that changes at most ten times a second. */
export function reporter(io: CliIo) {
  let shownAt = 0
  return {
    onNote: (text: string): void => io.err(`note: ${printable(text)}`),
    warn: (name: string, problem: string): void => io.err(`warning: ${printable(name)}: ${printable(problem)}`),
    show(text: () => string): void {
      if (!io.interactive || performance.now() - shownAt < 100) return
      shownAt = performance.now()
      io.progress(text())
    },
  }
}
