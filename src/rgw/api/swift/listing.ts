// Account and container listings: parameters, pagination and formatting.
import { compareUtf8 } from '../../../base/mod.ts'
import type { S3Response } from '../../http/response.ts'
import { escapeXml } from '../../http/xml/mod.ts'
import { isTrue, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'
import { type Format, formatOf, textResponse } from './formats.ts'

export const LISTING_MAX = 10_000
/** The memory that is reserved for each name while a listing is built. */
export const LISTED_BYTES = 1500

export interface ListingQuery {
  readonly prefix: string
  readonly delimiter: string
  /** The exclusive lower and upper bounds of the names, in either listing direction. '' means no bound. */
  readonly after: string
  readonly before: string
  readonly limit: number
  readonly reverse: boolean
  readonly format: Format
}

/** @throws SwiftError. */
export function listingQuery(call: SwiftCall): ListingQuery {
  const text = (name: string): string => call.query.get(name) ?? ''
  const limit = Number(text('limit') || LISTING_MAX)
  if (!/^\d*$/.test(text('limit')) || limit > LISTING_MAX)
    throw new SwiftError(412, `The limit parameter must be an integer from 0 to ${LISTING_MAX}.`)
  const reverse = isTrue(text('reverse'))
  const [after, before] = reverse ? [text('end_marker'), text('marker')] : [text('marker'), text('end_marker')]
  return { prefix: text('prefix'), delimiter: text('delimiter'), after, before, limit, reverse, format: formatOf(call) }
}

/** @param ascending all names after `after`. The index cannot be read backwards, so a reverse page is the end of a forward scan. */
export async function pageOf<T extends { readonly name: string }>(
  ascending: Iterable<T> | AsyncIterable<T>,
  { before, limit, reverse }: ListingQuery,
): Promise<T[]> {
  const page: T[] = []
  if (limit === 0) return page
  for await (const one of ascending) {
    if (before !== '' && compareUtf8(one.name, before) >= 0) break
    page.push(one)
    if (!reverse && page.length === limit) break
    if (page.length === 2 * limit) page.splice(0, limit)
  }
  return reverse ? page.slice(-limit).reverse() : page
}

export interface Row {
  readonly name: string
  /** Undefined for a folder. */
  readonly details?: Readonly<Record<string, string | number | boolean>> | undefined
}

const attribute = (text: string): string => escapeXml(text).replace(/[\t\n]/g, (c) => `&#${c.charCodeAt(0)};`)

function xmlRow(element: string, { name, details }: Row): string {
  const inside = Object.entries({ name, ...details })
    .map(([field, value]) => `<${field}>${escapeXml(String(value))}</${field}>`)
    .join('')
  return details ? `<${element}>${inside}</${element}>` : `<subdir name="${attribute(name)}">${inside}</subdir>`
}

export function listingResponse(
  { container, user }: SwiftCall,
  format: Format,
  rows: readonly Row[],
  headers: S3Response['headers'],
): S3Response {
  if (format === 'text/plain')
    return textResponse(rows.length > 0 ? 200 : 204, format, rows.map(({ name }) => `${name}\n`).join(''), headers)
  if (format === 'application/json') {
    const list = rows.map(({ name, details }) => (details ? { name, ...details } : { subdir: name }))
    return textResponse(200, format, JSON.stringify(list), headers)
  }
  const [root, name, element] = container === '' ? ['account', `AUTH_${user.uid}`, 'container'] : ['container', container, 'object']
  const inside = rows.map((row) => xmlRow(element, row)).join('')
  return textResponse(
    200,
    format,
    `<?xml version="1.0" encoding="UTF-8"?>\n<${root} name="${attribute(name)}">${inside}</${root}>`,
    headers,
  )
}
