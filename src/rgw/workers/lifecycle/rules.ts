// Lifecycle rules: parsing, validation and due dates. A day ends at midnight UTC, unless `rgw_lc_debug_interval` sets its length.

import { malformed as malformedBecause } from '../../../s3/xml/element.ts'
import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, type RequestDocument, type XmlElement } from '../../http/xml/mod.ts'
import { anyTime, boolean, integer, many, parseIsoTime, type Schema, structure, text, texts } from '../../http/xml/schema.ts'
import { tag } from '../../http/xml/shared-elements.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'

export const LIFECYCLE_SETTING = 'lifecycle'

/** The setting that stores the value of x-amz-transition-default-minimum-object-size. */
export const MINIMUM_SETTING = 'lifecycle-minimum'

const noncurrentMembers = { NoncurrentDays: integer, NewerNoncurrentVersions: integer }
const conditionMembers = { Prefix: text, Tag: many(tag), ObjectSizeGreaterThan: integer, ObjectSizeLessThan: integer }
const filterMembers = structure({ ...conditionMembers, And: structure(conditionMembers) })
/** Several conditions mean all of them, with or without And. Conditions beside And are refused, because Ceph's gateway ignores them. */
const lifecycleFilter: Schema = (element, path) => {
  filterMembers(element, path)
  const beside = element.one('And') && element.children.find(({ name }) => name !== 'And')
  if (beside) throw malformedBecause(`${path} contains ${beside.name} beside And. Move it into And.`)
}
const lifecycleRule = structure({
  ...texts('ID', 'Status', 'Prefix'),
  Filter: lifecycleFilter,
  Expiration: structure({ Date: anyTime, Days: integer, ExpiredObjectDeleteMarker: boolean }),
  Transition: many(structure({ Date: anyTime, Days: integer, StorageClass: text })),
  NoncurrentVersionExpiration: structure(noncurrentMembers),
  NoncurrentVersionTransition: many(structure({ ...noncurrentMembers, StorageClass: text })),
  AbortIncompleteMultipartUpload: structure({ DaysAfterInitiation: integer }),
})
export const LIFECYCLE_DOCUMENT: RequestDocument = { root: 'LifecycleConfiguration', schema: structure({ Rule: many(lifecycleRule) }) }

/** A transition after a number of days or on a date. */
export interface Transition {
  readonly storageClass: string
  readonly days: number | undefined
  readonly dateMs: number | undefined
  /** NewerNoncurrentVersions: the number of noncurrent versions that are not transitioned. */
  readonly kept: number
}

export interface LifecycleRule {
  readonly id: string
  readonly enabled: boolean
  readonly prefix: string
  readonly tags: readonly { readonly name: string; readonly value: string }[]
  readonly largerThan: number | undefined
  readonly smallerThan: number | undefined
  /** The expiration of the current version. */
  readonly days: number | undefined
  readonly dateMs: number | undefined
  /** ExpiredObjectDeleteMarker: removes a delete marker that is the only version of its key. */
  readonly loneMarkers: boolean
  /** NoncurrentDays and NewerNoncurrentVersions of the expiration of noncurrent versions. */
  readonly oldDays: number | undefined
  readonly oldKept: number
  readonly uploadDays: number | undefined
  readonly transitions: readonly Transition[]
  readonly oldTransitions: readonly Transition[]
}

const RULES_MAX = 1000
/** Days are 32-bit integers in S3's model. */
const DAYS_MAX = 2 ** 31 - 1
export const DAY_MS = 86_400_000

const malformed = (): S3Error => new S3Error('MalformedXML')
const invalid = (message: string): S3Error => new S3Error('InvalidArgument', message)

function numberOf(element: XmlElement | undefined, name: string, min: number): number | undefined {
  const text = element?.one(name)?.text
  if (text === undefined) return undefined
  if (name.includes('Days') && Number(text) > DAYS_MAX) throw invalid(`'${name}' for lifecycle rules must be at most ${DAYS_MAX}`)
  if (Number(text) < min) throw invalid(`'${name}' for lifecycle rules must be ${min === 0 ? 'at least 0' : 'a positive integer'}`)
  return Number(text)
}

function dateOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const at = parseIsoTime(text)
  if (at === undefined) throw malformed()
  if (at % DAY_MS !== 0) throw invalid("'Date' must be at midnight GMT")
  return at
}

function transitionsOf(rule: XmlElement, name: string, daysName: string): Transition[] {
  const found = rule.all(name).map((element): Transition => {
    const [days, dateMs] = [numberOf(element, daysName, 0), dateOf(element.one('Date')?.text)]
    if ((days === undefined) === (dateMs === undefined)) throw malformed()
    return {
      storageClass: element.must('StorageClass').text.trim(),
      days,
      dateMs,
      kept: numberOf(element, 'NewerNoncurrentVersions', 1) ?? 0,
    }
  })
  if (new Set(found.map(({ storageClass }) => storageClass)).size < found.length)
    throw new S3Error('InvalidRequest', `'StorageClass' must be different for '${name}' actions in same 'Rule'`)
  return found
}

/** A rule with neither Filter nor Prefix selects every object. @param rule has passed its schema. */
function ruleOf(rule: XmlElement, n: number): LifecycleRule {
  const filter = rule.one('Filter')
  const legacy = rule.one('Prefix')
  if (filter && legacy) throw malformedBecause('A rule cannot have both Filter and Prefix.')
  const all = filter?.one('And')
  if (all?.children.length === 0)
    throw malformedBecause('The And element must contain a condition. Use an empty Filter to select every object.')
  const within = all ?? filter
  const status = rule.must('Status').text.trim()
  if (status !== 'Enabled' && status !== 'Disabled') throw malformed()
  const id = rule.one('ID')?.text ?? ''
  if (id.length > 255) throw invalid('ID length should not exceed allowed limit of 255')
  const expiration = rule.one('Expiration')
  const old = rule.one('NoncurrentVersionExpiration')
  const upload = rule.one('AbortIncompleteMultipartUpload')
  const found: LifecycleRule = {
    id: id || `rule-${n + 1}`,
    enabled: status === 'Enabled',
    prefix: (within?.one('Prefix') ?? legacy)?.text ?? '',
    tags: (within?.all('Tag') ?? []).map((tag) => ({ name: tag.must('Key').text, value: tag.must('Value').text })),
    largerThan: numberOf(within, 'ObjectSizeGreaterThan', 0),
    smallerThan: numberOf(within, 'ObjectSizeLessThan', 1),
    days: numberOf(expiration, 'Days', 1),
    dateMs: dateOf(expiration?.one('Date')?.text),
    loneMarkers: expiration?.one('ExpiredObjectDeleteMarker')?.text === 'true',
    oldDays: numberOf(old, 'NoncurrentDays', 1) ?? (old?.one('NewerNoncurrentVersions') && 0),
    oldKept: numberOf(old, 'NewerNoncurrentVersions', 1) ?? 0,
    uploadDays: numberOf(upload, 'DaysAfterInitiation', 1),
    transitions: transitionsOf(rule, 'Transition', 'Days'),
    oldTransitions: transitionsOf(rule, 'NoncurrentVersionTransition', 'NoncurrentDays'),
  }
  checkActions(found, { expiration, old, upload })
  checkFilter(found)
  return found
}

type ActionElements = Readonly<Record<'expiration' | 'old' | 'upload', XmlElement | undefined>>

function checkActions(found: LifecycleRule, { expiration, old, upload }: ActionElements): void {
  const actions = [found.days, found.dateMs, found.loneMarkers || undefined].filter((one) => one !== undefined).length
  const isEmpty = actions === 0 && expiration && !expiration.one('ExpiredObjectDeleteMarker')
  if (actions > 1 || isEmpty || (old && found.oldDays === undefined) || (upload && found.uploadDays === undefined)) throw malformed()
  const timed = [found, ...found.transitions]
  if (timed.some(({ days }) => days !== undefined) && timed.some(({ dateMs }) => dateMs !== undefined))
    throw new S3Error('InvalidRequest', "Found mixed 'Date' and 'Days' based Expiration and Transition actions in lifecycle rule")
  if (!expiration && !old && !upload && found.transitions.length + found.oldTransitions.length === 0)
    throw new S3Error('InvalidRequest', 'At least one action needs to be specified in a rule')
}

function checkFilter(found: LifecycleRule): void {
  if (new Set(found.tags.map(({ name }) => name)).size < found.tags.length)
    throw new S3Error('InvalidRequest', 'Duplicate Tag Keys are not allowed.')
  if ((found.largerThan ?? -1) >= (found.smallerThan ?? Number.POSITIVE_INFINITY))
    throw new S3Error('InvalidRequest', "'ObjectSizeLessThan' must be greater than 'ObjectSizeGreaterThan'")
  const isNarrow = found.tags.length > 0 || found.largerThan !== undefined || found.smallerThan !== undefined
  const abortsUploads = found.uploadDays !== undefined
  if (isNarrow && (abortsUploads || found.loneMarkers)) {
    const what = abortsUploads ? 'AbortIncompleteMultipartUpload' : 'ExpiredObjectDeleteMarker'
    throw new S3Error('InvalidRequest', `${what} cannot be specified with tags or sizes in the rule's Filter; move it to a separate rule`)
  }
}

/** @param document has passed its schema. @throws S3Error if a rule is invalid. */
export function rulesOf(document: XmlElement): LifecycleRule[] {
  const rules = document.all('Rule').map(ruleOf)
  if (rules.length === 0 || rules.length > RULES_MAX) throw malformed()
  const ids = new Set(rules.map(({ id }) => id))
  if (ids.size !== rules.length) throw invalid('Rule ID must be unique. Found same ID for more than one rule')
  return rules
}

/** A stored rule that would be refused today. It never runs, because it may select more objects than its author meant. */
export interface InvalidRule {
  readonly id: string
  readonly error: string
}
interface StoredRules {
  readonly active: LifecycleRule[]
  readonly invalid: InvalidRule[]
}

/** Earlier releases stored rules that they understood only in part, so each stored rule is checked again. */
function storedRules(bytes: Uint8Array): StoredRules {
  const found: StoredRules = { active: [], invalid: [] }
  const attempt = (id: string, read: () => void): void => {
    try {
      read()
    } catch (error) {
      if (!(error instanceof S3Error)) throw error
      found.invalid.push({ id, error: error.message })
    }
  }
  attempt('*', () => {
    const document = parseTrustedXml(bytes, LIFECYCLE_DOCUMENT.root)
    // An element outside the rules may have been meant to restrict all of them.
    structure({ Rule: many(() => {}) })(document, document.name)
    for (const [n, element] of document.children.entries()) {
      attempt(element.all('ID')[0]?.text || `rule-${n + 1}`, () => {
        lifecycleRule(element, 'Rule')
        const rule = ruleOf(element, n)
        if (rule.enabled) found.active.push(rule)
      })
    }
  })
  return found
}

const parsed = parsedSetting(LIFECYCLE_SETTING, storedRules)
/** The rules of a bucket that are valid and enabled. */
export const activeRules = (bucket: Bucket): readonly LifecycleRule[] => parsed(bucket)?.active ?? []
/** The id `*` stands for all rules of the bucket. */
export const invalidRules = (bucket: Bucket): readonly InvalidRule[] => parsed(bucket)?.invalid ?? []

/**
 * Returns the time at which `days` days have passed since `sinceMs`. @param debugSeconds the length of a day, or 0 or less for a real day.
 */
export function dueMs(sinceMs: number, days: number, debugSeconds: number): number {
  if (days === 0) return sinceMs
  if (debugSeconds > 0) return sinceMs + days * debugSeconds * 1000
  return Math.ceil((sinceMs + days * DAY_MS) / DAY_MS) * DAY_MS
}

/** Whether a rule's prefix and size filters match an object. `hasTags` checks the tag filter. */
export const appliesTo = (
  { prefix, largerThan = -1, smallerThan = Number.POSITIVE_INFINITY }: LifecycleRule,
  key: string,
  size: number,
): boolean => key.startsWith(prefix) && size > largerThan && size < smallerThan

export const hasTags = (
  { tags }: LifecycleRule,
  given: readonly { readonly name?: string | null; readonly value?: string | null }[] | null | undefined,
): boolean => tags.every((tag) => given?.some(({ name, value }) => name === tag.name && (value ?? '') === tag.value))

/** Returns the expiry time of the current version, and the rule that is due first. */
export function expiryOf(
  rules: readonly LifecycleRule[],
  mtimeMs: number,
  debugSeconds: number,
): { readonly atMs: number; readonly rule: LifecycleRule } | undefined {
  const found = rules.flatMap((rule) => {
    if (rule.dateMs !== undefined) return [{ atMs: rule.dateMs, rule }]
    return rule.days === undefined ? [] : [{ atMs: dueMs(mtimeMs, rule.days, debugSeconds), rule }]
  })
  return found.sort((a, b) => a.atMs - b.atMs)[0]
}
