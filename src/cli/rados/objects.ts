// `rados put|get|rm|stat|...`: the commands for the data, xattrs and omap of single objects.

import { nameBytes, stamp } from '../../base/mod.ts'
import { type IoCtx, RadosError, type RadosIoCtx } from '../../librados/mod.ts'
import { type FlagValues, HIDDEN_VALUE } from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { hexDump } from '../common/hex.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json } from '../common/text.ts'
import { FILE, NAME, OBJ, OBJECTS_MAX, OFFSET_FLAGS, offsetOf, type PoolCall, poolCommand, SIZE, VALUE } from './command.ts'

const KEY = 'the omap key'
const INPUT_FLAGS = { 'input-file': HIDDEN_VALUE }
const TARGET_FLAGS = {
  'target-pool': { value: 'P', help: 'the pool of the copy' },
  'target-nspace': { value: 'N', help: 'the namespace of the copy' },
  'target-locator': { value: 'K', help: 'the locator key that determines the placement of the copy' },
}

/** The chunk size for reading and writing objects. */
const PIECE_BYTES = 4 << 20

async function forEachObject(objects: readonly string[], action: (oid: string) => Promise<unknown>): Promise<void> {
  for (const oid of objects) await action(oid)
}

async function put(io: IoCtx, oid: string, data: Uint8Array, offset: number | undefined, signal: AbortSignal): Promise<void> {
  if (offset === undefined) await io.writeFull(oid, data.subarray(0, PIECE_BYTES), { signal })
  for (let at = offset === undefined ? PIECE_BYTES : 0; at < data.byteLength; at += PIECE_BYTES)
    await io.write(oid, data.subarray(at, at + PIECE_BYTES), (offset ?? 0) + at, { signal })
}

async function get(io: IoCtx, oid: string, signal: AbortSignal): Promise<Uint8Array> {
  const { size } = await io.stat(oid, { signal })
  const pieces: Uint8Array[] = []
  for (let at = 0; at < size || at === 0; at += PIECE_BYTES) pieces.push(await io.read(oid, { offset: at, length: PIECE_BYTES, signal }))
  return Buffer.concat(pieces)
}

const valueOrInput = async (cli: CliIo, text: string | undefined, file?: string): Promise<Uint8Array> =>
  text === undefined ? cli.readFile(file ?? '-') : nameBytes(text)

const stat = ({ pool, args, io }: PoolCall): Promise<void> =>
  forEachObject(args, async (oid) => {
    const { size, mtime, version, allocHint } = await pool.stat(oid)
    if (io.format === 'plain') io.out(`${pool.poolName}/${oid} mtime ${stamp(mtime.getTime())}, size ${size}\n`)
    else json(io, { name: oid, size, mtime: stamp(mtime.getTime()), version, ...(allocHint ? { alloc_hint: allocHint } : {}) })
  })

/** Returns the destination of a copy. Its pool and namespace default to those of the source. */
async function targetOf(io: RadosIoCtx, flags: FlagValues<typeof TARGET_FLAGS>): Promise<RadosIoCtx> {
  const pool = flags['target-pool']
  const namespace = flags['target-nspace'] ?? io.namespace
  const target =
    pool === undefined ? io.withSnap(0).withNamespace(namespace) : ((await io.client.openPool(pool, { namespace })) as RadosIoCtx)
  const locator = flags['target-locator']
  return locator === undefined ? target : target.withLocatorKey(locator)
}

async function copy({ pool, args: [oid = '', to = oid], flags }: PoolCall<typeof TARGET_FLAGS>): Promise<void> {
  const target = await targetOf(pool, flags)
  const isSame =
    target.poolId === pool.poolId && target.namespace === pool.namespace && (target.locatorKey ?? '') === (pool.locatorKey ?? '')
  if (isSame && to === oid) throw new UsageError('rados cp: the source and the target are the same object')
  await target.copyFrom(to, pool, oid)
}

async function touch({ pool, args: [oid = '', stamp], io }: PoolCall): Promise<void> {
  const given = stamp === undefined ? undefined : new Date(/^\d+$/.test(stamp) ? Number(stamp) * 1000 : stamp)
  if (given && !(given.getTime() > 0))
    throw new UsageError(`invalid time '${stamp}': expected seconds since 1970, or a timestamp such as 2026-01-31T12:00:00Z`)
  const mtime = given ?? new Date(pool.client.env.clock.now())
  await pool.operate(oid, (op) => op.create(), { mtime, signal: io.signal })
}

export const OBJECT_COMMANDS = [
  poolCommand({
    name: 'put',
    summary: 'Writes a file to an object. With --offset, overwrites only part of the object.',
    arguments: { OBJ, FILE },
    flags: OFFSET_FLAGS,
    async run({ pool, args: [oid = '', file = ''], flags, io }) {
      const offset = offsetOf(flags)
      await put(pool, oid, await io.readFile(file), offset, io.signal)
    },
  }),
  poolCommand({
    name: 'get',
    summary: 'Reads an object into a file.',
    arguments: { OBJ, FILE },
    run: async ({ pool, args: [oid = '', file = ''], io }) => io.writeFile(file, await get(pool, oid, io.signal)),
  }),
  poolCommand({
    name: 'create',
    summary: 'Creates an empty object. Fails if the object already exists.',
    arguments: { OBJ },
    run: ({ pool, args: [oid = ''] }) => pool.operate(oid, (op) => op.create({ exclusive: true })),
  }),
  poolCommand({
    name: 'rm',
    summary: 'Removes objects.',
    arguments: { 'OBJ...': OBJ },
    maxArguments: OBJECTS_MAX,
    flags: { 'force-full': { help: 'remove the objects even if the cluster is full' } },
    run: ({ pool, args, flags }) => forEachObject(args, (oid) => (flags['force-full'] ? pool.withFullTry() : pool).remove(oid)),
  }),
  poolCommand({
    name: 'cp',
    summary: 'Copies an object. The OSDs transfer the data directly.',
    arguments: { OBJ, '[TARGET]': 'the name of the copy (default: the name of the source)' },
    flags: TARGET_FLAGS,
    run: copy,
  }),
  poolCommand({
    name: 'stat',
    summary: 'Shows the size and modification time of objects.',
    arguments: { 'OBJ...': OBJ },
    maxArguments: OBJECTS_MAX,
    run: stat,
  }),
  poolCommand({
    name: 'stat2',
    summary: 'Shows the size and modification time of objects (the same as stat).',
    arguments: { 'OBJ...': OBJ },
    maxArguments: OBJECTS_MAX,
    run: stat,
  }),
  poolCommand({
    name: 'touch',
    summary: 'Sets the modification time of an object, creating the object if necessary.',
    arguments: { OBJ, '[TIME]': 'seconds since 1970, or a timestamp such as 2026-01-31T12:00:00Z (default: now)' },
    run: touch,
  }),
  poolCommand({
    name: 'set-alloc-hint',
    summary: 'Sets a hint about the expected size of an object and of its writes.',
    arguments: {
      OBJ,
      'OBJECT-BYTES': 'the expected size of the object in bytes',
      'WRITE-BYTES': 'the expected size of each write in bytes',
    },
    async run({ pool, args: [oid = '', size, write] }) {
      const bytes = (text: string | undefined): number => wholeNumber('set-alloc-hint', text, 0, 0, Number.MAX_SAFE_INTEGER)
      await pool.setAllocHint(oid, { expectedObjectSize: bytes(size), expectedWriteSize: bytes(write) })
    },
  }),
  poolCommand({
    name: 'append',
    summary: 'Appends the contents of a file to an object.',
    arguments: { OBJ, FILE },
    run: async ({ pool, args: [oid = '', file = ''], io }) => pool.append(oid, await io.readFile(file)),
  }),
  poolCommand({
    name: 'truncate',
    summary: 'Truncates an object, or extends it with zeros.',
    arguments: { OBJ, SIZE },
    run: ({ pool, args: [oid = '', size] }) => pool.truncate(oid, wholeNumber('truncate', size, 0, 0, Number.MAX_SAFE_INTEGER)),
  }),
  poolCommand({
    name: 'setxattr',
    summary: 'Sets an extended attribute. Without VALUE, reads the value from standard input.',
    arguments: { OBJ, NAME, '[VALUE]': VALUE },
    flags: INPUT_FLAGS,
    run: async ({ pool, args: [oid = '', name = '', value], flags, io }) =>
      pool.setXattr(oid, name, await valueOrInput(io, value, flags['input-file'])),
  }),
  poolCommand({
    name: 'getxattr',
    summary: 'Prints the value of an extended attribute.',
    arguments: { OBJ, NAME },
    run: async ({ pool, args: [oid = '', name = ''], io }) => io.out(await pool.getXattr(oid, name)),
  }),
  poolCommand({
    name: 'rmxattr',
    summary: 'Removes an extended attribute.',
    arguments: { OBJ, NAME },
    run: ({ pool, args: [oid = '', name = ''] }) => pool.rmXattr(oid, name),
  }),
  poolCommand({
    name: 'listxattr',
    summary: 'Lists the extended attributes of an object.',
    arguments: { OBJ },
    run: async ({ pool, args: [oid = ''], io }) => io.out([...(await pool.getXattrs(oid)).keys()].map((name) => `${name}\n`).join('')),
  }),
  poolCommand({
    name: 'setomapval',
    summary: 'Sets an omap key. Without VALUE, reads the value from standard input.',
    arguments: { OBJ, KEY, '[VALUE]': VALUE },
    flags: INPUT_FLAGS,
    run: async ({ pool, args: [oid = '', key = '', value], flags, io }) =>
      pool.omapSet(oid, [[key, await valueOrInput(io, value, flags['input-file'])]]),
  }),
  poolCommand({
    name: 'getomapval',
    summary: 'Prints the value of an omap key, or writes it to a file.',
    arguments: { OBJ, KEY, '[FILE]': FILE },
    async run({ pool, args: [oid = '', key = '', file], io }) {
      const value = (await pool.omapGetByKeys(oid, [key])).get(key)
      if (!value) throw new RadosError('ENOENT', `No such key: ${pool.poolName}/${pool.namespace}/${oid}/${key}`)
      if (file !== undefined) await io.writeFile(file, value)
      else io.out(`value (${value.byteLength} bytes) :\n${hexDump(value)}\n`)
    },
  }),
  poolCommand({
    name: 'rmomapkey',
    summary: 'Removes an omap key.',
    arguments: { OBJ, KEY },
    run: ({ pool, args: [oid = '', key = ''] }) => pool.omapRmKeys(oid, [key]),
  }),
  poolCommand({
    name: 'listomapkeys',
    summary: 'Lists the omap keys of an object.',
    arguments: { OBJ },
    async run({ pool, args: [oid = ''], io }) {
      for await (const [key] of pool.omapEntries(oid)) io.out(`${key}\n`)
    },
  }),
  poolCommand({
    name: 'listomapvals',
    summary: 'Lists the omap keys and values of an object.',
    arguments: { OBJ },
    async run({ pool, args: [oid = ''], io }) {
      for await (const [key, value] of pool.omapEntries(oid)) io.out(`${key}\nvalue (${value.byteLength} bytes) :\n${hexDump(value)}\n`)
    },
  }),
  poolCommand({
    name: 'clearomap',
    summary: 'Removes all omap keys of objects.',
    arguments: { 'OBJ...': OBJ },
    maxArguments: OBJECTS_MAX,
    run: ({ pool, args }) => forEachObject(args, (oid) => pool.omapClear(oid)),
  }),
  poolCommand({
    name: 'getomapheader',
    summary: 'Prints the omap header, or writes it to a file.',
    arguments: { OBJ, '[FILE]': FILE },
    async run({ pool, args: [oid = '', file], io }) {
      const header = await pool.omapGetHeader(oid)
      if (file !== undefined) await io.writeFile(file, header)
      else io.out(`header (${header.byteLength} bytes) :\n${hexDump(header)}\n`)
    },
  }),
  poolCommand({
    name: 'setomapheader',
    summary: 'Sets the omap header.',
    arguments: { OBJ, VALUE },
    run: ({ pool, args: [oid = '', value = ''] }) => pool.omapSetHeader(oid, nameBytes(value)),
  }),
]
