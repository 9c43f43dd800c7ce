// Conditions on a command's arguments, which monitor and manager capabilities share: KEY=VALUE, KEY prefix VALUE and KEY regex VALUE.
// A regular expression must match the whole argument. This file loads a regular expression engine, so base/mod.ts does not export it.
import { RE2JS } from 're2js'
import { unlessMalformed } from '../expected-errors.ts'
import type { CapReader } from './words.ts'

export interface ArgumentRule {
  readonly how: '=' | 'prefix' | 'regex'
  readonly value: string
}
export type ArgumentRules = ReadonlyMap<string, ArgumentRule>
export type CommandArguments = Readonly<Record<string, unknown>>

const RULES_MAX = 32

/** Reads one or more rules. A word that no operator follows ends the list. */
export function parseArgumentRules(reader: CapReader): ArgumentRules {
  const rules = new Map<string, ArgumentRule>()
  do {
    const key = reader.name()
    const how = reader.equals() ? '=' : (reader.key('prefix', 'regex') ?? reader.fail())
    const value = reader.name()
    if (rules.has(key) || rules.size >= RULES_MAX || (how === 'regex' && !isRegex(value))) reader.fail()
    rules.set(key, { how, value })
  } while (startsArgumentRule(reader))
  return rules
}
export const startsArgumentRule = (reader: CapReader): boolean =>
  !reader.isGrantDone && !reader.sees('network') && reader.seesAfterNext('=', 'prefix', 'regex')

/** RE2 matches in linear time, and rejects the features that would prevent that: backreferences and lookaheads. */
function isRegex(text: string): boolean {
  return unlessMalformed(() => RE2JS.compile(text) !== undefined) ?? false
}

/** Whether every rule holds. A rule for an absent argument does not hold, and neither does a rule for a list of several values. */
export function satisfiesRules(rules: ArgumentRules, args: CommandArguments): boolean {
  for (const [key, { how, value }] of rules) {
    const [given, ...others] = Object.hasOwn(args, key) ? [args[key]].flat() : []
    if (given === undefined || typeof given === 'object' || others.length > 0) return false
    const text = String(given)
    if (how === '=' ? text !== value : how === 'prefix' ? !text.startsWith(value) : !RE2JS.matches(value, text)) return false
  }
  return true
}
