// Checks of parsed JSON documents.

export const DEPTH_MAX = 16
/** JSON.parse accepts any depth, but JSON.stringify would overflow the stack. */
export const isShallow = (value: unknown, levels = DEPTH_MAX): boolean =>
  typeof value !== 'object' || value === null || (levels > 0 && Object.values(value).every((one) => isShallow(one, levels - 1)))

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
