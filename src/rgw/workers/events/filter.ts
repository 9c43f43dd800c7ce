// The filter of a notification: AWS's rules for the prefix and suffix of a key, and Ceph's rules for a pattern, user metadata and tags.
import type { pb } from '../../../../proto/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { XmlElement, XmlNode } from '../../http/xml/mod.ts'

export interface FilterRule {
  readonly Name: string
  readonly Value: string
}
export interface Filter {
  readonly prefix: string
  readonly suffix: string
  /** A regular expression for the whole key, or '' for none. */
  readonly regex: string
  readonly metadata: readonly FilterRule[]
  readonly tags: readonly FilterRule[]
}

const VALUE_MAX = 1024
/** The limit on the compiled size of all patterns of a bucket. The time to match a key is proportional to it. */
const INSTRUCTIONS_MAX = 1000

const invalidRule = (message: string, part: keyof FilterRule, value: string): S3Error =>
  new S3Error('InvalidArgument', message, { ArgumentName: `FilterRule.${part}`, ArgumentValue: value })

function rulesIn(filter: XmlElement | undefined, container: string): FilterRule[] {
  const names = new Set<string>()
  return (filter?.one(container)?.all('FilterRule') ?? []).map((rule) => {
    const [text, Value] = [rule.must('Name').text.trim(), rule.one('Value')?.text ?? '']
    const Name = container === 'S3Key' ? text.toLowerCase() : text
    if (Name === '') throw invalidRule('A filter rule must have a name.', 'Name', Name)
    if (names.has(Name)) throw invalidRule(`Cannot specify more than one ${Name} rule in a filter.`, 'Name', Name)
    if (Buffer.byteLength(Value) > VALUE_MAX)
      throw invalidRule('Size of filter rule value cannot exceed 1024 bytes in UTF-8 representation', 'Value', Value)
    names.add(Name)
    return { Name, Value }
  })
}

/** @throws S3Error InvalidArgument. */
export function parseFilter(filter: XmlElement | undefined): Filter {
  const ofKey = { prefix: '', suffix: '', regex: '' }
  for (const { Name, Value } of rulesIn(filter, 'S3Key')) {
    if (Name !== 'prefix' && Name !== 'suffix' && Name !== 'regex')
      throw invalidRule('filter rule name must be either prefix or suffix', 'Name', Name)
    ofKey[Name] = Value
  }
  return { ...ofKey, metadata: rulesIn(filter, 'S3Metadata'), tags: rulesIn(filter, 'S3Tags') }
}

/** Returns the rules of each container that has any. */
export function rulesOf({ prefix, suffix, regex, metadata, tags }: Filter): [container: string, rules: readonly FilterRule[]][] {
  const S3Key = Object.entries({ prefix, suffix, regex }).flatMap(([Name, Value]) => (Value === '' ? [] : [{ Name, Value }]))
  return Object.entries({ S3Key, S3Metadata: metadata, S3Tags: tags }).filter(([, rules]) => rules.length > 0)
}
export function filterNode(filter: Filter): XmlNode | undefined {
  const containers = rulesOf(filter).map(([name, rules]) => [name, { FilterRule: rules.map((rule) => ({ ...rule })) }])
  return containers.length > 0 ? Object.fromEntries(containers) : undefined
}

interface Pattern {
  matches(text: string): boolean
  programSize(): number
}
const patterns = new WeakMap<Filter, Pattern>()

/** RE2 matches in linear time. It is loaded only for a bucket that has a pattern. */
async function patternOf(filter: Filter): Promise<Pattern> {
  const pattern = patterns.get(filter) ?? (await import('re2js')).RE2JS.compile(filter.regex)
  patterns.set(filter, pattern)
  return pattern
}

/** Checks the patterns of a bucket's notifications. @throws S3Error InvalidArgument. */
export async function checkPatterns(filters: readonly Filter[]): Promise<void> {
  let size = 0
  for (const filter of filters.filter(({ regex }) => regex !== '')) {
    const pattern = await patternOf(filter).catch((error: Error) => {
      throw invalidRule(`The regex rule is not a valid RE2 expression: ${error.message}`, 'Value', filter.regex)
    })
    size += pattern.programSize()
    if (size > INSTRUCTIONS_MAX) {
      const message = `The regex rules of the bucket compile to more than ${INSTRUCTIONS_MAX} instructions. Use shorter expressions.`
      throw invalidRule(message, 'Value', filter.regex)
    }
  }
}

export const needsMetadata = ({ metadata, tags }: Filter): boolean => metadata.length + tags.length > 0

/** Whether an object passes Ceph's rules of a filter. It must have all the metadata and tags that they name. */
export async function passesCephRules(
  filter: Filter,
  key: string,
  object: pb.RgwMetadata.$Properties | null | undefined,
): Promise<boolean> {
  const has = (pairs: readonly pb.RgwPair.$Properties[] | null | undefined, name: string, value: string): boolean =>
    (pairs ?? []).some((pair) => pair.name === name && (pair.value ?? '') === value)
  return (
    filter.metadata.every(({ Name, Value }) => has(object?.user, Name.toLowerCase().replace(/^x-amz-meta-/, ''), Value)) &&
    filter.tags.every(({ Name, Value }) => has(object?.tags, Name, Value)) &&
    (filter.regex === '' || (await patternOf(filter)).matches(key))
  )
}
