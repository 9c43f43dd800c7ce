// Diff and patch for JSON values. A patched value shares every unchanged part with the old value.

/** `[value]` replaces, `[]` removes; an object patches the fields that it names, or an array's items and its `length`. */
export type Patch = readonly [unknown?] | { readonly [key: string]: Patch }

type Parts = Record<string, unknown>
const hasParts = (value: unknown): value is Parts => typeof value === 'object' && value !== null

/** Returns undefined if the values are equal. An undefined field is treated as absent. */
export function diff(before: unknown, after: unknown): Patch | undefined {
  if (before === after) return undefined
  if (after === undefined) return []
  if (!hasParts(before) || !hasParts(after) || Array.isArray(before) !== Array.isArray(after)) return [after]
  let changes: Record<string, Patch> | undefined
  const compare = (key: string | number): void => {
    const change = diff(before[key], after[key])
    if (!change) return
    changes ??= {}
    changes[key] = change
  }
  if (Array.isArray(after)) {
    for (let i = 0; i < after.length; i++) compare(i)
    compare('length')
  } else {
    for (const key in after) compare(key)
    for (const key in before) if (!(key in after)) compare(key)
  }
  return changes
}

export function patched<T>(before: T | undefined, patch: Patch | undefined): T {
  if (!patch) return before as T
  if (Array.isArray(patch)) return patch[0] as T
  const after = (Array.isArray(before) ? before.slice() : { ...before }) as Parts
  for (const [key, change] of Object.entries(patch as Record<string, Patch>)) {
    const value = patched(after[key], change)
    if (value === undefined) delete after[key]
    else after[key] = value
  }
  return after as T
}

/** Returns `after`, reusing the parts of `before` that are equal. */
export const withSharedParts = <T>(before: T | undefined, after: T): T => patched(before, diff(before, after))
