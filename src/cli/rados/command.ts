// Declares a `rados` command, and has the arguments and flags that several of them share.
import type { RadosIoCtx } from '../../librados/mod.ts'
import {
  type Command,
  type CommandLine,
  command,
  type Declaration,
  type Flags,
  type FlagValues,
  type NoFlags,
  type Session,
} from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'

export const POOL = 'the pool name'
export const OBJ = 'the object name'
export const FILE = 'a local file; - means standard input or output'
export const NAME = 'the attribute name'
export const VALUE = 'the value to set'
export const SIZE = 'the new size in bytes'
export const OBJECTS_MAX = 1000

export const OFFSET_FLAGS = { offset: { value: 'N', help: 'write at this byte offset and keep the rest of the object' } }
export const offsetOf = ({ offset }: FlagValues<typeof OFFSET_FLAGS>): number | undefined =>
  offset === undefined ? undefined : wholeNumber('--offset', offset, 0, 0, Number.MAX_SAFE_INTEGER)

export const SHARED_FLAGS = {
  pool: { short: 'p', value: 'POOL', help: 'the pool to use' },
  namespace: { short: 'N', value: 'NAMESPACE', help: 'the namespace of the objects' },
  snap: { short: 's', value: 'SNAP', help: 'read from this pool snapshot (get, stat, getxattr, export and other reads)' },
  snapid: { value: 'ID', help: 'read from this self-managed snapshot (created by an application such as RBD)' },
  'object-locator': { value: 'KEY', help: 'place objects by this key instead of by their names' },
  striper: { help: 'use striped objects in the libradosstriper format (stat, get, put, append, truncate, rm, ls and the xattr commands)' },
}
type Shared = typeof SHARED_FLAGS

/** Declares a command that opens no pool. */
export const radosCommand = <const F extends Flags = NoFlags>({ run, ...syntax }: Declaration<F, Shared, Session, unknown>): Command =>
  command<F, Shared>({ prefix: 'sepiola rados', sharedFlags: SHARED_FLAGS, ...syntax, run: (call) => run(call).then(() => 0) })

type PoolSession = Session & { readonly pool: RadosIoCtx }
export type PoolCall<F extends Flags = NoFlags> = CommandLine<F & Shared> & PoolSession

interface PoolDeclaration<F extends Flags> extends Declaration<F, Shared, PoolSession, unknown> {
  /** Returns the name or ID of the pool (default: the value of -p). */
  poolOf?(line: CommandLine<F & Shared>): string | number | undefined
}

/** Declares a command that receives its pool, with the namespace, snapshot and locator key that the flags select. */
export const poolCommand = <const F extends Flags = NoFlags>({
  run,
  poolOf,
  ...syntax
}: PoolDeclaration<F>): Command & { readonly hasPool: true } => ({
  hasPool: true,
  ...radosCommand<F>({
    prefix: 'sepiola rados -p POOL',
    ...syntax,
    async run(call) {
      const flags = call.flags as FlagValues<Shared>
      const name = poolOf ? poolOf(call) : flags.pool
      if (name === undefined) throw new UsageError(`rados ${syntax.name} requires -p POOL`)
      const rados = await call.connect()
      if (flags.snap !== undefined && flags.snapid !== undefined) throw new UsageError('-s cannot be used with --snapid')
      const opened = await rados.openPool(name, { namespace: flags.namespace ?? '' })
      const snap =
        flags.snap === undefined ? wholeNumber('--snapid', flags.snapid, 0, 0, Number.MAX_SAFE_INTEGER) : opened.snapLookup(flags.snap)
      await run({ ...call, pool: opened.withSnap(snap).withLocatorKey(flags['object-locator'] ?? '') })
    },
  }),
})
