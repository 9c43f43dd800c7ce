// Swift metadata items: converts between records and the X-Account-Meta-*, X-Container-Meta-* and X-Object-Meta-* headers.
import type { pb } from '../../../../proto/mod.ts'
import { headerText, USER_METADATA_MAX_BYTES } from '../../service/objects/metadata.ts'
import type { SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'
import { nameOf } from './tokens.ts'

type Item = pb.RgwSwiftItem.$Properties
type Level = 'account' | 'container' | 'object'

export const ITEMS_MAX = 90

/** Returns the items that a request sets. An empty value removes an item. @throws SwiftError 400. */
export function itemChanges(call: SwiftCall, level: Level): Item[] {
  const changes = new Map<string, Item>()
  for (const [header, value] of call.headers) {
    const [, removes, of, name = ''] = /^x-(remove-)?(\w+)-meta-(.*)$/.exec(header) ?? []
    if (of !== level || (removes && changes.has(name))) continue
    if (name === '') throw new SwiftError(400, 'A metadata header has no name after -meta-.')
    const isKey = level !== 'object' && /^temp-url-key(-2)?$/.test(name)
    changes.set(name, { name, value: removes ? '' : value, setter: isKey ? nameOf(call) : '' })
  }
  return [...changes.values()]
}

/** @throws SwiftError 400 when the result is too large. */
export function changedItems(before: readonly Item[], changes: readonly Item[]): Item[] {
  const changed = new Set(changes.map(({ name }) => name))
  const items = [...before.filter(({ name }) => !changed.has(name)), ...changes.filter(({ value }) => value)]
  const bytes = items.reduce((sum, { name, value }) => sum + Buffer.byteLength(`${name}${value}`), 0)
  if (items.length > ITEMS_MAX || bytes > USER_METADATA_MAX_BYTES)
    throw new SwiftError(400, `The metadata exceeds the limit of ${ITEMS_MAX} items or ${USER_METADATA_MAX_BYTES} bytes.`)
  return items
}

/** A TempURL key is shown only to the subuser that set it, because the key allows acting as that subuser. */
export const itemHeaders = (call: SwiftCall, level: Level, items: readonly Item[]): Record<string, string> =>
  Object.fromEntries(
    items
      .filter(({ setter }) => !setter || setter === nameOf(call))
      .map(({ name, value }) => [`x-${level}-meta-${name}`, headerText(value ?? '')]),
  )
