// `rados put|get|rm|stat|...`: the commands for the data, xattrs and omap of single objects.
import { nameBytes, stamp } from '../../base/mod.ts'
import { type IoCtx, RadosError, type RadosIoCtx } from '../../librados/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import { hexDump } from '../common/hex.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json } from '../common/text.ts'
import { type Args, type Flags, textFlag, type Verb } from './verb.ts'

/** The chunk size for reading and writing objects. */
const PIECE_BYTES = 4 << 20

async function forEachObject(objects: Args, action: (oid: string) => Promise<unknown>): Promise<void> {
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

const valueOrInput = async (cli: CliIo, text: string | undefined, file?: string | boolean): Promise<Uint8Array> =>
  text === undefined ? cli.readFile(typeof file === 'string' ? file : '-') : nameBytes(text)

const statVerb: Verb = {
  args: [1, 1000],
  run: (io, args, cli) =>
    forEachObject(args, async (oid) => {
      const { size, mtime, version, allocHint } = await io.stat(oid)
      if (cli.format === 'plain') cli.out(`${io.poolName}/${oid} mtime ${stamp(mtime.getTime())}, size ${size}\n`)
      else json(cli, { name: oid, size, mtime: stamp(mtime.getTime()), version, ...(allocHint ? { alloc_hint: allocHint } : {}) })
    }),
}

/** Returns the destination of a copy. Its pool and namespace default to those of the source. */
async function targetOf(io: RadosIoCtx, flags: Flags): Promise<RadosIoCtx> {
  const pool = textFlag(flags, 'target-pool')
  const namespace = textFlag(flags, 'target-nspace') ?? io.namespace
  const target =
    pool === undefined ? io.withSnap(0).withNamespace(namespace) : ((await io.client.openPool(pool, { namespace })) as RadosIoCtx)
  const locator = textFlag(flags, 'target-locator')
  return locator === undefined ? target : target.withLocatorKey(locator)
}

async function copy(io: RadosIoCtx, [oid = '', to = oid]: Args, _cli: CliIo, flags: Flags): Promise<void> {
  const target = await targetOf(io, flags)
  const isSame = target.poolId === io.poolId && target.namespace === io.namespace && (target.locatorKey ?? '') === (io.locatorKey ?? '')
  if (isSame && to === oid) throw new UsageError('rados cp: the source and the target are the same object')
  await target.copyFrom(to, io, oid)
}

async function touch(io: IoCtx, [oid = '', stamp]: Args, cli: CliIo): Promise<void> {
  const given = stamp === undefined ? undefined : new Date(/^\d+$/.test(stamp) ? Number(stamp) * 1000 : stamp)
  if (given && !(given.getTime() > 0))
    throw new UsageError(`invalid time '${stamp}': expected seconds since 1970, or a timestamp such as 2026-01-31T12:00:00Z`)
  const mtime = given ?? new Date(io.client.env.clock.now())
  await io.operate(oid, (op) => op.create(), { mtime, signal: cli.signal })
}

export const objectVerbs: Readonly<Record<string, Verb>> = {
  put: {
    args: [2, 2],
    run: async (io, [oid = '', file = ''], cli, { offset }) => {
      const at = offset === undefined ? undefined : wholeNumber('--offset', String(offset), 0, 0, Number.MAX_SAFE_INTEGER)
      await put(io, oid, await cli.readFile(file), at, cli.signal)
    },
  },
  get: { args: [2, 2], run: async (io, [oid = '', file = ''], cli) => cli.writeFile(file, await get(io, oid, cli.signal)) },
  rm: {
    args: [1, 1000],
    run: (io, args, _cli, all) => forEachObject(args, (oid) => (all['force-full'] ? io.withFullTry() : io).remove(oid)),
  },
  stat: statVerb,
  stat2: statVerb,
  append: { args: [2, 2], run: async (io, [oid = '', file = ''], cli) => void (await io.append(oid, await cli.readFile(file))) },
  truncate: {
    args: [2, 2],
    run: async (io, [oid = '', size]) => void (await io.truncate(oid, wholeNumber('truncate', size, 0, 0, Number.MAX_SAFE_INTEGER))),
  },
  setxattr: {
    args: [2, 3],
    run: async (io, [oid = '', name = '', value], cli, all) =>
      void (await io.setXattr(oid, name, await valueOrInput(cli, value, all['input-file']))),
  },
  getxattr: { args: [2, 2], run: async (io, [oid = '', name = ''], cli) => cli.out(await io.getXattr(oid, name)) },
  rmxattr: { args: [2, 2], run: async (io, [oid = '', name = '']) => void (await io.rmXattr(oid, name)) },
  listxattr: {
    args: [1, 1],
    run: async (io, [oid = ''], cli) => cli.out([...(await io.getXattrs(oid)).keys()].map((name) => `${name}\n`).join('')),
  },
  setomapval: {
    args: [2, 3],
    run: async (io, [oid = '', key = '', value], cli, all) =>
      void (await io.omapSet(oid, [[key, await valueOrInput(cli, value, all['input-file'])]])),
  },
  getomapval: {
    args: [2, 3],
    run: async (io, [oid = '', key = '', file], cli) => {
      const value = (await io.omapGetByKeys(oid, [key])).get(key)
      if (!value) throw new RadosError('ENOENT', `No such key: ${io.poolName}/${io.namespace}/${oid}/${key}`)
      if (file !== undefined) await cli.writeFile(file, value)
      else cli.out(`value (${value.byteLength} bytes) :\n${hexDump(value)}\n`)
    },
  },
  rmomapkey: { args: [2, 2], run: async (io, [oid = '', key = '']) => void (await io.omapRmKeys(oid, [key])) },
  listomapkeys: {
    args: [1, 1],
    run: async (io, [oid = ''], cli) => {
      for await (const [key] of io.omapEntries(oid)) cli.out(`${key}\n`)
    },
  },
  listomapvals: {
    args: [1, 1],
    run: async (io, [oid = ''], cli) => {
      for await (const [key, value] of io.omapEntries(oid)) cli.out(`${key}\nvalue (${value.byteLength} bytes) :\n${hexDump(value)}\n`)
    },
  },
  create: { args: [1, 1], run: async (io, [oid = '']) => void (await io.operate(oid, (op) => op.create({ exclusive: true }))) },
  cp: { args: [1, 2], run: copy },
  touch: { args: [1, 2], run: touch },
  'set-alloc-hint': {
    args: [3, 3],
    run: async (io, [oid = '', size, write]) => {
      const bytes = (text: string | undefined): number => wholeNumber('set-alloc-hint', text, 0, 0, Number.MAX_SAFE_INTEGER)
      await io.setAllocHint(oid, { expectedObjectSize: bytes(size), expectedWriteSize: bytes(write) })
    },
  },
  clearomap: {
    args: [1, 1000],
    run: async (io, objects) => {
      for (const oid of objects) await io.omapClear(oid)
    },
  },
  getomapheader: {
    args: [1, 2],
    run: async (io, [oid = '', file], cli) => {
      const header = await io.omapGetHeader(oid)
      if (file !== undefined) await cli.writeFile(file, header)
      else cli.out(`header (${header.byteLength} bytes) :\n${hexDump(header)}\n`)
    },
  },
  setomapheader: {
    args: [2, 2],
    run: async (io, [oid = '', value = '']) => void (await io.omapSetHeader(oid, nameBytes(value))),
  },
}
