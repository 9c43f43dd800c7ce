// `rbd pool init|stats` and `rbd namespace ...`.
import { RadosError } from '../../librados/mod.ts'
import { Image, RBD } from '../../rbd/mod.ts'
import { type CliIo, type Connect, UsageError } from '../common/io.ts'
import { bytesText, json, table } from '../common/text.ts'
import { openIo, parse, poolSpec } from './spec.ts'
import { usages } from './usage.ts'

/** Enables the rbd application on the pool. A pool without an application causes a health warning. */
export async function poolInit(argv: readonly string[], _io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parse(argv, { force: { type: 'boolean' } }, { min: 0, max: 1, usage: usages['pool init'] })
  const spec = poolSpec(values, positionals[0])
  const rados = await connect()
  await openIo(rados, spec)
  const sure = values.force === true ? { yes_i_really_mean_it: true } : {}
  const { rc, outs } = await rados.monCommand({ prefix: 'osd pool application enable', pool: spec.pool, app: 'rbd', ...sure })
  if (rc === 0) return 0
  const other = /already has an enabled application/.test(outs)
  throw RadosError.of(rc, other ? `pool '${spec.pool}' is used by another application; use --force to enable RBD on it as well` : outs)
}

export async function poolStats(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parse(argv, {}, { min: 0, max: 1, usage: usages['pool stats'] })
  const pool = await openIo(await connect(), poolSpec(values, positionals[0]))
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
}

function namespaceOf(argv: readonly string[], usage: string): { pool: string; namespace: string } {
  const { values, positionals } = parse(argv, {}, { min: 0, max: 1, usage })
  const spec = poolSpec(values, positionals[0])
  if (spec.namespace === '') throw new UsageError(`missing namespace: expected POOL/NAMESPACE; usage: ${usage}`)
  return spec
}

export async function namespaceCreate(argv: readonly string[], _io: CliIo, connect: Connect): Promise<number> {
  const { pool, namespace } = namespaceOf(argv, usages['namespace create'])
  await RBD.namespace.create(await openIo(await connect(), { pool, namespace: '' }), namespace)
  return 0
}

export async function namespaceList(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parse(argv, {}, { min: 0, max: 1, usage: usages['namespace ls'] })
  const pool = await openIo(await connect(), { ...poolSpec(values, positionals[0]), namespace: '' })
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
}

export async function namespaceRemove(argv: readonly string[], _io: CliIo, connect: Connect): Promise<number> {
  const { pool, namespace } = namespaceOf(argv, usages['namespace rm'])
  await RBD.namespace.remove(await openIo(await connect(), { pool, namespace: '' }), namespace)
  return 0
}
