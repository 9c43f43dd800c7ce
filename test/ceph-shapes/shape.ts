// The shape of a command's output: its keys and the types of their values. Shapes are what the comparison records and compares.

/** A JSON value whose numbers are 0, strings '' and booleans false. A list has each different shape of its elements once. */
type Shape = null | 0 | '' | false | Shape[] | { [key: string]: Shape }
/** An output that is empty has no `shape`. */
export interface Outcome {
  readonly code: number
  readonly shape?: Shape
  /** The output is not JSON. */
  readonly isText?: true
}

/** Stands for every key of an object whose keys are names, such as those of hosts. Its value is the list of the members' shapes. */
const ANY_KEY = '*'

/** Both systems print these keys only while there is I/O or recovery. */
const OCCASIONAL = /_sec$|_pgs_ratio$|^(?:degraded|misplaced|unfound)_(?:objects|total|ratio)$/

const distinct = (shapes: Shape[]): Shape[] => [...new Map(shapes.map((shape) => [JSON.stringify(shape), shape])).values()]
const member = (path: string, key: string): string => (path === '' ? key : `${path}.${key}`)

/** Whether a path is `end`, or ends with the keys of `end`. */
export const endsWith = (path: string, end: string): boolean => path === end || path.endsWith(`.${end}`)

/** @param byName the ends of the paths of the objects whose keys are names. */
function shapeOf(value: unknown, byName: readonly string[], path = ''): Shape {
  if (value === null) return null
  if (Array.isArray(value)) return distinct(value.map((element) => shapeOf(element, byName, `${path}[]`)))
  if (typeof value !== 'object') return typeof value === 'number' ? 0 : typeof value === 'string' ? '' : false
  if (byName.some((end) => endsWith(path, end)))
    return { [ANY_KEY]: distinct(Object.values(value).map((one) => shapeOf(one, byName, member(path, ANY_KEY)))) }
  const members = Object.entries(value).filter(([key]) => !OCCASIONAL.test(key))
  return Object.fromEntries(members.map(([key, one]) => [key, shapeOf(one, byName, member(path, key))]))
}

export function outcomeOf(returned: number, out: Uint8Array, byName: readonly string[]): Outcome {
  // Some commands of Ceph return a positive count.
  const code = Math.min(returned, 0)
  const text = Buffer.from(out).toString().trim()
  if (text === '') return { code }
  try {
    return { code, shape: shapeOf(JSON.parse(text), byName) }
  } catch {
    return { code, isText: true }
  }
}

const typeOf = (shape: Shape): string => (shape === null ? 'null' : Array.isArray(shape) ? 'list' : typeof shape)
const isObject = (shape: Shape): shape is Record<string, Shape> => typeOf(shape) === 'object'

/** Compares the shapes that one place has in all elements of its lists. A key that only `actual` has is no difference. */
function* compare(expected: readonly Shape[], actual: readonly Shape[], path: string): Iterable<string> {
  // A list without elements says nothing about their shape.
  if (expected.length === 0 || actual.length === 0) return
  const types = new Set(expected.map(typeOf))
  const other = actual.map(typeOf).find((type) => !types.has(type))
  if (other !== undefined) {
    yield `type of ${path || 'the output'}`
    return
  }
  yield* compare(expected.filter(Array.isArray).flat(), actual.filter(Array.isArray).flat(), `${path}[]`)
  const [wanted, given] = [expected.filter(isObject), actual.filter(isObject)]
  if (given.length === 0) return
  for (const key of new Set(wanted.flatMap(Object.keys))) {
    const valuesIn = (objects: Record<string, Shape>[]): Shape[] =>
      objects.flatMap((object) => (!Object.hasOwn(object, key) ? [] : key === ANY_KEY ? object[key] : [object[key]])) as Shape[]
    if (given.some((object) => Object.hasOwn(object, key))) yield* compare(valuesIn(wanted), valuesIn(given), member(path, key))
    else yield `no ${member(path, key)}`
  }
}

/** Returns what a program that expects one outcome would miss in the other: 'code of STEP', 'no PATH' or 'type of PATH'. */
export function differencesOf(step: string, expected: Outcome, actual: Outcome): string[] {
  if (expected.code !== actual.code) return [`code of ${step}`]
  if (expected.isText) return actual.isText ? [] : ['type of the output']
  if (expected.shape === undefined) return []
  if (actual.isText) return ['type of the output']
  if (actual.shape === undefined) return expected.code === 0 ? ['no output'] : []
  return [...compare([expected.shape], [actual.shape], '')]
}
