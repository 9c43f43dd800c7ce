// Finds the signs of a gap in a key's history. S3 keeps no record of a version that was removed for good, so the version that seems to have
// been current at a time can be an older one, and a key that seems to be new can have existed. There are three signs:
//
//   marker       A delete marker has no object below it, although a deletion usually hides one.
//   unversioned  A write without versioning has replaced the key's previous null version, if there was one.
//   lifecycle    A rule expires old versions, and the oldest version after the time is old enough for its predecessor to have expired.
//
// The deletion of a version by its ID can leave none of these signs.
import { isRefusal, readSetting, textIn } from '../client/mod.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'
import { type BucketAccess, type History, objectIn } from './history.ts'
import type { Gap } from './types.ts'

const DAY_MS = 86_400_000

/** A rule that expires old versions. The tags and size of an expired version are unknown, so only the prefix narrows it. */
interface ExpiryRule {
  readonly prefix: string
  readonly afterMs: number
  /** The number of old versions that never expire. */
  readonly kept: number
}

/** 'unknown' if the caller may not read the rules. */
export type ExpiryRules = readonly ExpiryRule[] | 'unknown'

function expiryOf(rule: XmlElement): ExpiryRule[] {
  const expiry = rule.one('NoncurrentVersionExpiration')
  if (!expiry || textIn(rule, 'Status') !== 'Enabled') return []
  const filter = rule.one('Filter')
  const prefix = textIn(filter?.one('And') ?? filter ?? rule, 'Prefix')
  return [{ prefix, afterMs: Number(textIn(expiry, 'NoncurrentDays')) * DAY_MS, kept: Number(textIn(expiry, 'NewerNoncurrentVersions')) }]
}

export async function readExpiryRules({ client, bucket, signal }: BucketAccess): Promise<ExpiryRules> {
  try {
    const document = await readSetting(client, { bucket, name: 'lifecycle', signal })
    return document ? parseTrustedXml(document, 'LifecycleConfiguration').all('Rule').flatMap(expiryOf) : []
  } catch (error) {
    if (isRefusal(error) && error.s3Code === 'AccessDenied') return 'unknown'
    throw error
  }
}

export function gapIn({ key, target, successor, newer, hasNewerNull }: History, rules: ExpiryRules, nowMs: number): Gap | undefined {
  if (!successor) return undefined
  if (hasNewerNull) return 'unversioned'
  if (successor.isMarker && !objectIn(target)) return 'marker'
  const ageMs = nowMs - successor.modifiedMs
  // A usual rule waits at least a day, and removes the oldest versions first.
  if (rules === 'unknown') return !target && ageMs >= DAY_MS ? 'lifecycle' : undefined
  return rules.some(({ prefix, afterMs, kept }) => key.startsWith(prefix) && ageMs >= afterMs && newer > kept) ? 'lifecycle' : undefined
}

/** Whether versions that were replaced after a time may have expired. Whole keys may then be gone without a trace. */
export const mayHaveExpired = (rules: readonly ExpiryRule[], prefixes: readonly string[], ageMs: number): boolean =>
  rules.some(({ prefix, afterMs }) => ageMs >= afterMs && prefixes.some((one) => one.startsWith(prefix) || prefix.startsWith(one)))
