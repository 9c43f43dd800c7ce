// Session tags (IAM user guide, "Pass session tags in AWS STS"). They come from the parameter Tags, from a claim of a web identity, or from
// the session that assumes the role. As in Ceph, a tag in a claim can have several values.
import type { Tag } from '../../access/principals.ts'
import { ServiceError } from '../../common/service-error.ts'

export interface SessionTags {
  readonly tags: readonly Tag[]
  /** The keys of the tags that a chained session inherits, in lower case. */
  readonly transitiveKeys: readonly string[]
}

export const TAGS_CLAIM = 'https://aws.amazon.com/tags'
const TAGS_MAX = 50
/** The maximum length of all keys and values together. They are sent in the session token with every request. */
const PACKED_MAX = 4096

const invalid = (message: string): ServiceError => new ServiceError('InvalidParameterValue', message)
const lower = (text: string): string => text.toLowerCase()

/** @throws ServiceError. */
function checked(tags: readonly Tag[], transitive: readonly string[]): SessionTags {
  const keys = new Set(tags.map(({ name }) => lower(name)))
  if (keys.size > TAGS_MAX) throw invalid(`A session can have at most ${TAGS_MAX} tags.`)
  if (JSON.stringify(tags.map(({ name, value }) => [name, value])).length > PACKED_MAX)
    throw new ServiceError('PackedPolicyTooLarge', `The session tags exceed the limit of ${PACKED_MAX} characters in total.`)
  for (const { name, value } of tags) {
    if (name.length < 1 || name.length > 128 || value.length > 256)
      throw invalid('The key of a session tag must have 1 to 128 characters, and its value at most 256.')
    if (lower(name).startsWith('aws:') || lower(value).startsWith('aws:'))
      throw invalid("The key or the value of a session tag cannot start with 'aws:'.")
  }
  if (!transitive.every((key) => keys.has(lower(key)))) throw invalid('Each transitive tag key must be the key of a session tag.')
  return { tags, transitiveKeys: [...new Set(transitive.map(lower))] }
}

/** Returns the tags of a session that AssumeRole creates. @param inherited the caller's transitive tags. @throws ServiceError. */
export function tagsOfRequest(given: readonly Tag[], transitive: readonly string[], inherited: readonly Tag[] = []): SessionTags {
  const keys = new Set(given.map(({ name }) => lower(name)))
  if (keys.size < given.length) throw invalid('Tags contains duplicate keys. Tag keys are case-insensitive.')
  if (inherited.some(({ name }) => keys.has(lower(name))))
    throw invalid("A session tag cannot have the same key as a transitive tag of the caller's session.")
  return checked([...inherited, ...given], [...inherited.map(({ name }) => name), ...transitive])
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value)
const malformed = (): ServiceError =>
  new ServiceError(
    'InvalidIdentityToken',
    `The web identity token is not valid: the claim ${TAGS_CLAIM} must be an object with principal_tags and, optionally, transitive_tag_keys.`,
  )
function strings(value: unknown): string[] {
  const list: unknown[] = Array.isArray(value) ? value : [value]
  if (!list.every((one) => typeof one === 'string')) throw malformed()
  return list as string[]
}

/** Reads the claim. AWS expects an object, and Keycloak sends a list of objects. @throws ServiceError. */
export function tagsOfClaim(claim: unknown): SessionTags {
  const parts: unknown[] = claim === undefined ? [] : Array.isArray(claim) ? claim : [claim]
  const [tags, transitive] = [[] as Tag[][], [] as string[][]]
  for (const part of parts) {
    if (!isObject(part)) throw malformed()
    const { principal_tags: named = {}, transitive_tag_keys: keys = [], ...rest } = part
    if (!isObject(named) || Object.keys(rest).length > 0) throw malformed()
    for (const [name, values] of Object.entries(named)) tags.push(strings(values).map((value) => ({ name, value })))
    transitive.push(strings(keys))
  }
  return checked(tags.flat(), transitive.flat())
}
