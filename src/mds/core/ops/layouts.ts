// File layouts: their inheritance, and their text in the virtual xattrs ceph.file.layout and ceph.dir.layout.
import { MdsMay, unlessMalformed } from '../../../base/mod.ts'
import { type Layout, layoutFrom, sameLayout } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Request } from './request.ts'

const KIB64 = 64 << 10

/** Returns the layout that is set on the inode itself. */
function ownLayout(inode: Inode): Layout | undefined {
  if (inode.isFile) return inode.data.layout
  return inode.isDir && inode.data.layoutSet ? inode.data.layout : undefined
}

/** Returns the layout that applies at the inode. */
export function inheritedLayout({ core }: Request, inode: Inode): Layout {
  for (let at: Inode | undefined = inode; at; at = at.parent) {
    const layout = ownLayout(at)
    if (layout) return layout
  }
  return core.pools.defaultLayout
}

/** Returns the inherited layout with the fields that the request sets. @throws MdsError EINVAL, EACCES. */
export function layoutOfNewFile(request: Request, dir: Inode): Layout {
  const inherited = inheritedLayout(request, dir)
  if (!request.isCeph || !request.msg.layout) return inherited
  const asked = Object.entries(layoutFrom(request.msg.layout)).filter(([, value]) => value)
  const layout: Layout = { ...inherited, ...Object.fromEntries(asked) }
  if (sameLayout(layout, inherited)) return inherited
  request.may(dir, MdsMay.vxattr)
  return checked({ ...layout, pool: dataPool(request, String(layout.pool)) })
}

/** Returns the text of a layout or of one field, or undefined if the inode does not have it. */
export function layoutText(request: Request, inode: Inode, field: string | undefined): string | undefined {
  const { pools } = request.core
  const own = ownLayout(inode)
  const layout = field === 'json' || field === 'pool_name' || field === 'pool_id' ? inheritedLayout(request, inode) : own
  if (!layout) return undefined
  const { stripeUnit, stripeCount, objectSize, pool, poolNamespace } = layout
  const sizes = { stripe_unit: stripeUnit, stripe_count: stripeCount, object_size: objectSize }
  const fields = { ...sizes, pool_name: pools.nameOf(pool), pool_id: pool, pool_namespace: poolNamespace }
  if (field === undefined) {
    const pairs = Object.entries({ ...sizes, pool: fields.pool_name, ...(poolNamespace !== '' && { pool_namespace: poolNamespace }) })
    return pairs.map(([key, value]) => `${key}=${value}`).join(' ')
  }
  if (field === 'json') {
    const inheritance = sameLayout(layout, pools.defaultLayout) ? '@default' : own ? '@set' : '@inherited'
    return `{${Object.entries({ ...fields, inheritance })
      .map(([key, value]) => `"${key}": ${JSON.stringify(value)}`)
      .join(', ')}}`
  }
  if (field === 'pool') return fields.pool_name
  return Object.hasOwn(fields, field) ? String(fields[field as keyof typeof fields]) : undefined
}

/** @throws MdsError EINVAL. */
export function wholeNumber(text: string): number {
  if (!/^(?:\+?\d{1,16}|-0)$/.test(text.trim()) || !Number.isSafeInteger(Number(text)))
    throw new MdsError('EINVAL', `invalid value '${text}': expected a non-negative integer`)
  return Math.abs(Number(text))
}

/** Splits a value such as `a=1 b=2` into its keys and their texts. */
export const pairsIn = (value: string): string[][] =>
  value.split(/\s+/).map((pair) => {
    const [key = '', ...text] = pair.split('=')
    return [key, text.join('=')]
  })

/** Returns `now` with the changes that a virtual xattr's value describes. @throws MdsError EINVAL. */
export function parseLayout(request: Request, now: Layout, field: string | undefined, value: string): Layout {
  const pairs = field === 'json' ? jsonFields(value) : field ? [[field, value]] : pairsIn(value.trim())
  let next = now
  for (const [key, text = ''] of pairs) {
    if (key === 'stripe_unit') next = { ...next, stripeUnit: wholeNumber(text) }
    else if (key === 'stripe_count') next = { ...next, stripeCount: wholeNumber(text) }
    else if (key === 'object_size') next = { ...next, objectSize: wholeNumber(text) }
    else if (key === 'pool' || key === 'pool_name' || key === 'pool_id') next = { ...next, pool: dataPool(request, text) }
    else if (key === 'pool_namespace') next = { ...next, poolNamespace: text }
    else
      throw new MdsError(
        request.isCeph && (key === field || (!field && text !== '')) ? 'ENODATA' : 'EINVAL',
        `unknown layout field '${key}': expected stripe_unit, stripe_count, object_size, pool or pool_namespace`,
      )
  }
  return checked(next)
}

/** As in Ceph, the three sizes and a pool are required, and the pool's name takes precedence over its id. */
function jsonFields(text: string): string[][] {
  const json = unlessMalformed<Record<string, unknown>>(() => ({ ...JSON.parse(text) }))
  if (!json) throw new MdsError('EINVAL', 'the layout is not valid JSON')
  const { stripe_unit, stripe_count, object_size, pool_name, pool_id, pool_namespace = '', inheritance: _, ...unknown } = json
  const fields = { stripe_unit, stripe_count, object_size, pool: pool_name || pool_id, pool_namespace, ...unknown }
  return Object.entries(fields).map(([key, value]) => {
    if (typeof value !== 'string' && typeof value !== 'number') throw new MdsError('EINVAL', `the layout has no valid ${key}`)
    return [key, String(value)]
  })
}

function dataPool({ core }: Request, nameOrId: string): number {
  const pool = core.pools.find(nameOrId)
  if (pool === undefined)
    throw new MdsError('EINVAL', `'${nameOrId}' is not a data pool of this file system; add it with 'fs add_data_pool'`)
  return pool
}

function checked(layout: Layout): Layout {
  const { stripeUnit, stripeCount, objectSize } = layout
  const fits =
    stripeUnit >= KIB64 && stripeUnit % KIB64 === 0 && objectSize >= stripeUnit && objectSize % stripeUnit === 0 && stripeCount >= 1
  if (!fits || stripeCount > 1024 || objectSize > 64 << 20)
    throw new MdsError(
      'EINVAL',
      'invalid layout: expected a stripe_unit that is a multiple of 64 KiB, an object_size that is a multiple of stripe_unit up to 64 MiB, and a stripe_count from 1 to 1024',
    )
  return layout
}
