// Mutations of a JSON document that keep it well-formed as a rule: other types, missing and extra members, long lists, deep nesting.
import * as fc from 'fast-check'
import type { Draw } from '../engine/draw.ts'
import { mutateText, mutateValue, NUMBERS, oddText, repetitions, type TextOptions } from './text.ts'

const anyJson = fc.json({ maxDepth: 2 })
const JSON_NUMBERS = NUMBERS.filter((text) => /^-?(0|[1-9]\d*)(\.\d+)?(e-?\d+)?$/.test(text))

/** Written as it is: JSON.stringify can write neither 1e999 nor deep nesting. */
class Raw {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}
const isContainer = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !(value instanceof Raw)

function write(value: unknown): string {
  if (value instanceof Raw) return value.text
  if (Array.isArray(value)) return `[${value.map(write).join(',')}]`
  if (!isContainer(value)) return JSON.stringify(value ?? null)
  return `{${Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${write(member)}`)}}`
}

function replacement(draw: Draw, value: unknown, options: TextOptions): unknown {
  const { max = 16_000 } = options
  if (typeof value === 'string' && draw.chance(0.65)) return mutateValue(draw, value, options)
  if (typeof value === 'number' && draw.chance(0.65)) return new Raw(draw.pick(JSON_NUMBERS))
  const text = write(value)
  const nested = (open: string, close: string): Raw => {
    const deepest = Math.floor((max * 0.9) / (open.length + 1))
    const depth = draw.pick([3, 100, deepest, deepest])
    return new Raw(open.repeat(depth) + text + close.repeat(depth))
  }
  return draw.oneOf<unknown>(
    () => draw.pick<unknown>([null, true, false, [], {}, [null], [[]], [{}], { toString: 1, valueOf: 1 }, { length: 1e9 }]),
    () => draw.pick([null, [value], { value }]),
    () => new Raw(draw.pick(JSON_NUMBERS)),
    () => oddText(draw, options),
    () => new Raw(draw.from(anyJson)),
    () => new Raw(`[${Array(repetitions(draw, text.length + 1, max)).fill(text)}]`),
    () => nested('[', ']'),
    () => nested('{"a":', '}'),
  )
}

function mutateOnce(draw: Draw, value: unknown, options: TextOptions): unknown {
  if (!isContainer(value) || draw.chance(0.08)) return replacement(draw, value, options)
  const entries = Object.entries(value)
  const at = draw.below(entries.length)
  const [name, member] = entries[at] ?? ['', null]
  if (draw.chance(0.8)) entries[at] = [name, mutateOnce(draw, member, options)]
  else if (draw.chance(0.3)) entries.splice(at, 1)
  else entries.splice(at, draw.below(2), [mutateValue(draw, name, options), member])
  return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries)
}

export function mutateJson(draw: Draw, document: unknown, options: TextOptions = {}): string {
  if (draw.chance(0.08)) return mutateText(draw, write(document), options)
  return write(draw.repeatedly(document, (current) => mutateOnce(draw, current, options)))
}
