// Mutations of text: edge-case words and numbers in place of its tokens, and the long repetitions that expose superlinear parsers.
import * as fc from 'fast-check'
import type { Draw } from '../engine/draw.ts'

// biome-ignore format: a table
export const NUMBERS = [
  '0', '-0', '1', '-1', '2', '7', '007', '+1', '255', '256', '1000', '1001', '10001', '65535', '65536', '2147483647', '2147483648', '-2147483649',
  '4294967295', '4294967296', '8640000000000001', '9007199254740991', '9007199254740993', '9223372036854775808', '18446744073709551616',
  '0.5', '1.', '.1', '1e3', '1e21', '1e308', '1e999', '1e-999', '1e999999999', '0x10', 'NaN', 'Infinity', '-Infinity', '١',
]
// biome-ignore format: a table
export const WORDS = [
  '', ' ', '\t', '\n', '\r\n', '\0', '\x7f', '\x85', '\xff', 'é', 'İ', 'ß', '日本', '😀', '\ud800', '\udc80', '\ufeff', '\uffff', '\u2028',
  '__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty', 'length', 'null', 'undefined', 'true', 'false',
  '.', '..', '/', '//', '../', '\\', '*', '?', '%', '%00', '%2', '%ff', '%c0%80', '%ed%a0%80', '+', '&', '=', ',', ';', ':', '-', '#', '"', "'", '`',
  '<', '>', '(', ')', '[', ']', '{', '}', '${', '$&', "$'", '&#0;', '&#xD800;', '&#x110000;',
  '0000-00-00T00:00:00Z', '9999-12-31T23:59:59Z', '+275760-09-13T00:00:00.001Z', '1969-12-31T23:59:59Z', '2030-02-30T25:61:61Z',
]
const anyText = fc.string({ unit: 'binary', maxLength: 12 })

export interface TextOptions {
  /** Words of the grammar. */
  readonly words?: readonly string[]
  /** The length that a repetition may reach: about the limit of the parser. */
  readonly max?: number
}

/** How often to repeat a unit. Most repetitions are short, because long ones take long to run. */
export function repetitions(draw: Draw, unitLength: number, max: number): number {
  const length = draw.pick([16, 64, 70, 130, 260, 260, 1030, 1030, max / 16, max / 2, max * 0.9])
  return Math.max(2, Math.floor(Math.min(length, max) / Math.max(1, unitLength)))
}

export function oddText(draw: Draw, { words = WORDS, max = 16_000 }: TextOptions = {}): string {
  const word = (): string => draw.pick(draw.pick([WORDS, NUMBERS, words, words]))
  const repeated = (unit: string): string => unit.repeat(repetitions(draw, unit.length, max))
  return draw.oneOf(
    word,
    word,
    word,
    word,
    () => word() + word(),
    () => draw.from(anyText),
    () => draw.pick(['', word()]) + repeated(draw.pick(['a', '9', '0', ' ', word()])) + draw.pick(['', word()]),
  )
}

const TOKEN = /\d+|[A-Za-z_]+|\s+|./gs

function mutateOnce(draw: Draw, text: string, options: TextOptions): string {
  const tokens: string[] = text.match(TOKEN) ?? []
  const numbers = tokens.flatMap((token, at) => (/^\d/.test(token) ? [at] : []))
  const at = draw.below(tokens.length)
  const span = 1 + draw.below(draw.pick([1, 3, 12]))
  const run = tokens.slice(at, at + span).join('')
  draw.oneOf<unknown>(
    () => tokens.splice(at, 1, oddText(draw, options)),
    () => tokens.splice(draw.below(tokens.length + 1), 0, oddText(draw, options)),
    () => tokens.splice(draw.pick(numbers) ?? at, 1, draw.pick(NUMBERS)),
    () => tokens.splice(draw.pick(numbers) ?? at, 1, draw.pick(NUMBERS)),
    () => tokens.splice(at, 1, draw.pick(options.words ?? tokens) ?? ''),
    () => tokens.splice(at, span),
    () => tokens.splice(draw.below(tokens.length), 0, run),
    () => tokens.splice(at, 0, run.repeat(repetitions(draw, run.length, Math.max(0, (options.max ?? 16_000) - text.length)))),
    () => (draw.chance(0.3) ? tokens.splice(at) : tokens.splice(at, 1, draw.pick(tokens) ?? '')),
  )
  return tokens.join('')
}

export const mutateText = (draw: Draw, text: string, options: TextOptions = {}): string =>
  draw.repeatedly(text, (current) => mutateOnce(draw, current, options))

/** For a short value: a variation of it, or something else entirely. */
export const mutateValue = (draw: Draw, text: string, options: TextOptions = {}): string =>
  /^\d+$/.test(text) && draw.chance(0.7) ? draw.pick(NUMBERS) : draw.chance(0.4) ? oddText(draw, options) : mutateOnce(draw, text, options)
