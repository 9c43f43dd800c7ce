// `rbd pool init|stats` and `rbd namespace ...`.

import { execute, type Refusal } from '../../base/commands/ask.ts'
import { Image, RBD } from '../../rbd/mod.ts'
import { UsageError } from '../common/io.ts'
import { bytesText, json, table } from '../common/text.ts'
import { POOL, type RbdCall, rbdCommand } from './command.ts'
import { openIo, poolSpec } from './spec.ts'

/** Enables the rbd application on the pool. A pool without an application causes a health warning. */
const poolInit = rbdCommand({
  name: 'pool init',
  summary: 'Initialises a pool for use by RBD.',
  arguments: { '[POOL]': POOL },
  flags: { force: { help: 'initialise the pool even if another application uses it' } },
  async run({ args, flags, connect }) {
    const spec = poolSpec(flags, args[0])
    const rados = await connect()
    await openIo(rados, spec)
    const sure = flags.force === true ? { yes_i_really_mean_it: true } : {}
    const explain = ({ code, outs }: Refusal): string =>
      code === 'EPERM' ? `pool '${spec.pool}' is used by another application; use --force to enable RBD on it as well` : outs
    await execute(rados, { prefix: 'osd pool application enable', pool: spec.pool, app: 'rbd', ...sure }, { explain })
    return 0
  },
})

const poolStats = rbdCommand({
  name: 'pool stats',
  summary: 'Shows the number of images and snapshots in a pool, and their provisioned size.',
  arguments: { '[POOL]': POOL },
  async run({ args, flags, io, connect }) {
    const pool = await openIo(await connect(), poolSpec(flags, args[0]))
    const sum = async (images: readonly { readonly name: string; readonly id: string }[]) => {
      const total = { count: images.length, provisioned_bytes: 0, snap_count: 0 }
      for (const { name, id } of images) {
        const image = await Image.open(pool, name, { id, readOnly: true })
        total.provisioned_bytes += image.size
        total.snap_count += image.snapshots().length
        await image.close()
      }
      return total
    }
    const images = await sum(await RBD.list(pool))
    const trash = await sum(await RBD.trash.list(pool))
    if (io.format !== 'plain') json(io, { images, trash })
    else {
      io.out(`Total Images: ${images.count}\n`)
      if (trash.count > 0) io.out(`Total Images (trash): ${trash.count}\n`)
      io.out(`Total Snapshots: ${images.snap_count}\nProvisioned Size: ${bytesText(images.provisioned_bytes)}\n`)
    }
    return 0
  },
})

const NAMESPACE = 'the pool name and the namespace name'

function namespaceOf({ args, flags, usage }: RbdCall): { pool: string; namespace: string } {
  const spec = poolSpec(flags, args[0])
  if (spec.namespace === '') throw new UsageError(`missing namespace: expected POOL/NAMESPACE; usage: ${usage}`)
  return spec
}

const namespaceCreate = rbdCommand({
  name: 'namespace create',
  aliases: ['namespace add'],
  summary: 'Creates a namespace, which keeps its images separate from the rest of the pool.',
  arguments: { 'POOL/NAMESPACE': NAMESPACE },
  async run(call) {
    const { pool, namespace } = namespaceOf(call)
    await RBD.namespace.create(await openIo(await call.connect(), { pool, namespace: '' }), namespace)
    return 0
  },
})

const namespaceList = rbdCommand({
  name: 'namespace ls',
  aliases: ['namespace list'],
  summary: 'Lists the namespaces of a pool.',
  arguments: { '[POOL]': POOL },
  async run({ args, flags, io, connect }) {
    const pool = await openIo(await connect(), { ...poolSpec(flags, args[0]), namespace: '' })
    const names = await RBD.namespace.list(pool)
    if (io.format !== 'plain') {
      json(
        io,
        names.map((name) => ({ name })),
      )
    } else if (names.length > 0) {
      io.out(
        table(
          ['NAME'],
          names.map((name) => [name]),
        ),
      )
    }
    return 0
  },
})

const namespaceRemove = rbdCommand({
  name: 'namespace rm',
  aliases: ['namespace remove'],
  summary: 'Removes an empty namespace.',
  arguments: { 'POOL/NAMESPACE': NAMESPACE },
  async run(call) {
    const { pool, namespace } = namespaceOf(call)
    await RBD.namespace.remove(await openIo(await call.connect(), { pool, namespace: '' }), namespace)
    return 0
  },
})

export const POOL_COMMANDS = [poolInit, poolStats, namespaceCreate, namespaceList, namespaceRemove]
