// The `rbd` commands for an image's settings and clients: image-meta, feature, lock, status, watch and object-map.

import { commandWord } from '../../env/node/mod.ts'
import { type IoCtx, isCode, RadosError } from '../../librados/mod.ts'
import { cookieText } from '../../librados/objecter/cookies.ts'
import { Image } from '../../rbd/mod.ts'
import { HIDDEN_VALUE } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { json, jsonInteger, table, withProgress } from '../common/text.ts'
import { watchObject } from '../common/watch-object.ts'
import { FEATURE, IMAGE, type RbdCall, rbdCommand } from './command.ts'
import { withImage } from './images.ts'
import { featureList, imageSpec, openIo, specText } from './spec.ts'

const KEY = "the metadata key; Ceph's librbd treats keys that begin with conf_ as configuration options"

type Values = Parameters<typeof imageSpec>[0]
/** The first argument is the image unless --image is given. */
function imageAndWords(values: Values, positionals: readonly string[], words: number, usage: string) {
  const own = values.image !== undefined && positionals.length === words
  if (!own && positionals.length !== words + 1) throw new UsageError(`wrong number of arguments; usage: ${usage}`)
  return { spec: imageSpec(values, own ? undefined : positionals[0], 'none'), words: own ? positionals : positionals.slice(1) }
}

const metaList = rbdCommand({
  name: 'image-meta ls',
  aliases: ['image-meta list'],
  summary: 'Lists the metadata of an image.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { readOnly: true })
    const all = [...image.metadata].sort(([a], [b]) => (a < b ? -1 : 1))
    await image.close()
    if (io.format !== 'plain') json(io, Object.fromEntries(all))
    else {
      io.out(
        `There ${all.length === 1 ? 'is' : 'are'} ${all.length} metadat${all.length === 1 ? 'um' : 'a'} on this image${all.length === 0 ? '.' : ':'}\n`,
      )
      if (all.length > 0) io.out(`\n${table(['Key', 'Value'], all)}`)
    }
    return 0
  },
})

const metaGet = rbdCommand({
  name: 'image-meta get',
  summary: 'Prints the value of a metadata key.',
  arguments: { IMAGE, KEY },
  minArguments: 1,
  flags: { key: HIDDEN_VALUE },
  async run({ args, flags, usage, io, connect }) {
    const { spec, words } = imageAndWords(flags, args, 1, usage)
    const image = await Image.open(await openIo(await connect(), spec), spec.image, { readOnly: true })
    const value = image.metadata.get(words[0] as string)
    await image.close()
    if (value === undefined)
      throw new RadosError('ENOENT', `failed to get metadata ${words[0]} of image ${spec.image}: the key does not exist`)
    io.out(`${value}\n`)
    return 0
  },
})

const metaSet = rbdCommand({
  name: 'image-meta set',
  summary: 'Sets a metadata key.',
  arguments: { IMAGE, KEY, VALUE: 'the value to set' },
  minArguments: 2,
  async run({ args, flags, usage, connect }) {
    const { spec, words } = imageAndWords(flags, args, 2, usage)
    await withImage(await connect(), spec, (image) => image.setMetadata(words[0] as string, words[1] as string))
    return 0
  },
})

const metaRemove = rbdCommand({
  name: 'image-meta rm',
  aliases: ['image-meta remove'],
  summary: 'Removes a metadata key.',
  arguments: { IMAGE, KEY },
  minArguments: 1,
  async run({ args, flags, usage, connect }) {
    const { spec, words } = imageAndWords(flags, args, 1, usage)
    await withImage(await connect(), spec, (image) => image.removeMetadata(words[0] as string))
    return 0
  },
})

async function changeFeatures(verb: 'enable' | 'disable', { args, flags, usage, io, connect }: RbdCall): Promise<number> {
  const spec = imageSpec(flags, flags.image === undefined ? args[0] : undefined, 'none')
  const features = featureList(flags.image === undefined ? args.slice(1) : args)
  if (features.length === 0) throw new UsageError(`missing feature name; usage: ${usage}`)
  await withImage(await connect(), spec, (image) =>
    verb === 'disable'
      ? image.disableFeatures(features)
      : withProgress(io, 'Object map build', flags['no-progress'] === true || !features.includes('object-map'), (onProgress) =>
          image.enableFeatures(features, { onProgress, signal: io.signal }),
        ),
  )
  return 0
}

const featureEnable = rbdCommand({
  name: 'feature enable',
  summary: 'Enables features of an image.',
  arguments: { IMAGE, 'FEATURE...': FEATURE },
  minArguments: 1,
  maxArguments: 12,
  run: (call) => changeFeatures('enable', call),
})

const featureDisable = rbdCommand({
  name: 'feature disable',
  summary: 'Disables features of an image.',
  arguments: { IMAGE, 'FEATURE...': FEATURE },
  minArguments: 1,
  maxArguments: 12,
  run: (call) => changeFeatures('disable', call),
})

const lockList = rbdCommand({
  name: 'lock ls',
  aliases: ['lock list'],
  summary: 'Lists the locks on an image and their holders.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const pool = await openIo(await connect(), spec)
    const image = await Image.open(pool, spec.image, { readOnly: true })
    const { type, tag, lockers } = await pool.lockInfo(image.session.oid, 'rbd_lock')
    await image.close()
    if (io.format !== 'plain') {
      json(
        io,
        lockers.map(({ client, cookie, addr }) => ({ id: cookie, locker: client, address: addr })),
      )
    } else if (lockers.length > 0) {
      const one = lockers.length === 1
      io.out(
        type === 'exclusive'
          ? `There ${one ? 'is' : 'are'} ${lockers.length} exclusive lock${one ? '' : 's'} on this image.\n`
          : `There ${one ? 'is' : 'are'} ${lockers.length} shared lock${one ? '' : 's'} on this image.\nLock tag: ${tag}\n`,
      )
      io.out(
        table(
          ['Locker', 'ID', 'Address'],
          lockers.map(({ client, cookie, addr }) => [client, cookie, addr]),
        ),
      )
    }
    return 0
  },
})

/** Returns the name of the header object, which the image's clients lock and watch. */
async function headerOf(pool: IoCtx, name: string): Promise<string> {
  const image = await Image.open(pool, name, { readOnly: true })
  const { oid } = image.session
  await image.close()
  return oid
}

/** Takes an advisory lock. Other clients cannot write to the image until the lock is removed. */
const lockAdd = rbdCommand({
  name: 'lock add',
  summary: 'Locks an image. Other clients cannot write to it until the lock is removed.',
  arguments: { IMAGE, ID: 'a name of your choice for the lock' },
  minArguments: 1,
  flags: { shared: { value: 'TAG', help: 'take a shared lock, which other clients can also take with the same tag' } },
  async run({ args, flags, usage, connect }) {
    const { spec, words } = imageAndWords(flags, args, 1, usage)
    const pool = await openIo(await connect(), spec)
    const oid = await headerOf(pool, spec.image)
    const cookie = words[0] as string
    try {
      if (flags.shared === undefined) await pool.lockExclusive(oid, 'rbd_lock', { cookie })
      else await pool.lockShared(oid, 'rbd_lock', { cookie, tag: flags.shared })
    } catch (error) {
      if (!isCode(error, 'EBUSY') && !isCode(error, 'EEXIST')) throw error
      throw new RadosError(
        'EBUSY',
        `image ${spec.image} is already locked; 'sepiola rbd lock ls ${commandWord(specText(spec))}' shows the lock holder`,
        {
          cause: error,
        },
      )
    }
    return 0
  },
})

/** Blocklists the owner before breaking its lock, because the owner may still be writing. */
const lockRemove = rbdCommand({
  name: 'lock rm',
  aliases: ['lock remove'],
  summary: 'Removes a lock and blocklists its holder.',
  arguments: { IMAGE, ID: "the lock ID shown by 'lock ls'", LOCKER: "the lock holder shown by 'lock ls', such as client.4123" },
  minArguments: 2,
  async run({ args, flags, usage, connect }) {
    const { spec, words } = imageAndWords(flags, args, 2, usage)
    const rados = await connect()
    const pool = await openIo(rados, spec)
    const image = await Image.open(pool, spec.image, { readOnly: true })
    try {
      const { lockers } = await pool.lockInfo(image.session.oid, 'rbd_lock')
      const owner = lockers.find(({ client, cookie }) => cookie === words[0] && client === words[1])
      if (!owner) throw new RadosError('ENOENT', `${words[1]} does not hold lock '${words[0]}' on image ${spec.image}`)
      await rados.blocklistAdd(owner.addr)
      await pool.breakLock(image.session.oid, 'rbd_lock', owner)
    } finally {
      await image.close()
    }
    return 0
  },
})

const status = rbdCommand({
  name: 'status',
  summary: 'Lists the clients that have an image open.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const pool = await openIo(await connect(), spec)
    const oid = await headerOf(pool, spec.image)
    const watchers = await pool.listWatchers(oid)
    if (io.format !== 'plain')
      json(io, { watchers: watchers.map((one) => ({ address: one.addr, client: one.client, cookie: jsonInteger(cookieText(one)) })) })
    else if (watchers.length === 0) io.out('Watchers: none\n')
    else io.out(`Watchers:\n${watchers.map((one) => `\twatcher=${one.addr} ${one.client} cookie=${cookieText(one)}\n`).join('')}`)
    return 0
  },
})

/** Runs until Ctrl-C is pressed or the watch is lost. */
const watch = rbdCommand({
  name: 'watch',
  summary: "Prints the notifications that an image's clients send until you press Ctrl-C.",
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const pool = await openIo(await connect(), spec)
    const oid = await headerOf(pool, spec.image)
    await watchObject(pool, oid, io)
    return 0
  },
})

const mapRebuild = rbdCommand({
  name: 'object-map rebuild',
  summary: 'Rebuilds the object map of an image from its data objects.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    await withImage(await connect(), spec, (image) =>
      withProgress(io, 'Object Map Rebuild', flags['no-progress'] === true, (onProgress) =>
        image.rebuildObjectMap({ onProgress, signal: io.signal }),
      ),
    )
    return 0
  },
})

const mapCheck = rbdCommand({
  name: 'object-map check',
  summary: 'Verifies the object map of an image against its data objects.',
  arguments: { IMAGE },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const wrong = await withImage(await connect(), spec, (image) =>
      withProgress(io, 'Object Map Check', flags['no-progress'] === true, (onProgress) =>
        image.checkObjectMap({ onProgress, signal: io.signal }),
      ),
    )
    if (wrong > 0)
      throw new RadosError(
        'EIO',
        `the object map of image ${spec.image} is missing ${wrong} objects and has been marked invalid; repair it with 'sepiola rbd object-map rebuild'`,
      )
    return 0
  },
})

export const SETTING_COMMANDS = [
  metaList,
  metaGet,
  metaSet,
  metaRemove,
  featureEnable,
  featureDisable,
  lockList,
  lockAdd,
  lockRemove,
  status,
  watch,
  mapRebuild,
  mapCheck,
]
