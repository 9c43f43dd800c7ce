// Replication rules: parses and validates a bucket's configuration, and selects the destinations of a version.

import type { pb } from '../../../../proto/mod.ts'
import { excerpt, malformed } from '../../../s3/xml/element.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { isBucketName } from '../../common/bucket-names.ts'
import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, type XmlElement } from '../../http/xml/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'

export const REPLICATION = { name: 'replication', root: 'ReplicationConfiguration' } as const
const RULES_MAX = 1000
const DESTINATIONS_MAX = 10
const PRIORITY_MAX = 2 ** 31 - 1

export const isTargetName = (name: string): boolean => /^[a-z0-9][a-z0-9-]{0,62}$/.test(name)

export interface Destination {
  /** `arn:aws:s3:::BUCKET` in this cluster, or `arn:aws:s3:::TARGET/BUCKET` on a registered target. */
  readonly arn: string
  readonly target: string | undefined
  readonly bucket: string
  /** The expected owner of the bucket. */
  readonly account: string | undefined
}
export interface ReplicationRule {
  readonly id: string
  readonly enabled: boolean
  readonly priority: number
  readonly prefix: string
  readonly tags: readonly { readonly name: string; readonly value: string }[]
  /** Whether the rule selects delete markers, existing versions, and objects that are encrypted with aws:kms. */
  readonly markers: boolean
  readonly existing: boolean
  readonly kms: boolean
  readonly destination: Destination
  /** Empty: as in the source. */
  readonly storageClass: string
  readonly kmsKeyId: string
}
export interface ReplicationConfiguration {
  /** The ARN of the role that replication acts as. Empty: it acts as the bucket's owner. */
  readonly role: string
  /** By descending priority. */
  readonly rules: readonly ReplicationRule[]
  /** By ARN, including those of disabled rules. */
  readonly destinations: ReadonlyMap<string, Destination>
}

const invalid = (message: string): S3Error => new S3Error('InvalidRequest', message)
const isEnabled = (element: XmlElement | undefined): boolean => element?.one('Status')?.text.trim() === 'Enabled'

function destinationOf(element: XmlElement): Destination {
  const given = element.must('Bucket').text.trim()
  const [, target, bucket = ''] = /^arn:aws[a-z-]{0,16}:s3:::(?:([^/]+)\/)?([^/]+)$/.exec(given) ?? []
  // A bucket of another tenant is TENANT:BUCKET.
  if (!isBucketName(plainBucketName(bucket.replace(/^\w{0,64}:/, ''))) || (target !== undefined && !isTargetName(target))) {
    const message = `Invalid destination '${excerpt(given)}'. Use arn:aws:s3:::BUCKET, or arn:aws:s3:::TARGET/BUCKET for a remote target.`
    throw new S3Error('InvalidArgument', message, { ArgumentName: 'Bucket', ArgumentValue: given })
  }
  const arn = `arn:aws:s3:::${target === undefined ? '' : `${target}/`}${bucket}`
  return { arn, target, bucket, account: element.one('Account')?.text.trim() || undefined }
}

function refuseUnsupported(rule: XmlElement): void {
  const destination = rule.must('Destination')
  const metrics = destination.one('Metrics')
  const asked = {
    ReplicationTime: isEnabled(destination.one('ReplicationTime')),
    EventThreshold: isEnabled(metrics) && metrics?.one('EventThreshold') !== undefined,
    ReplicaModifications: isEnabled(rule.one('SourceSelectionCriteria')?.one('ReplicaModifications')),
    DeleteReplication: isEnabled(rule.one('DeleteReplication')),
  }
  const [name] = Object.entries(asked).find(([, isAsked]) => isAsked) ?? []
  if (name) throw new S3Error('NotImplemented', `${name} is not implemented. Remove the element, or disable it.`)
}

/** @param rule has passed its schema. */
function ruleOf(rule: XmlElement): ReplicationRule {
  refuseUnsupported(rule)
  const [filter, legacy, destination] = [rule.one('Filter'), rule.one('Prefix'), rule.must('Destination')]
  if (filter && legacy) throw malformed('A rule cannot have both Filter and Prefix.')
  if (filter && !rule.one('DeleteMarkerReplication')) throw invalid('DeleteMarkerReplication must be specified for a rule with a Filter.')
  const within = filter?.one('And') ?? filter
  const found: ReplicationRule = {
    id: rule.one('ID')?.text ?? '',
    enabled: isEnabled(rule),
    priority: Number(rule.one('Priority')?.text ?? 0),
    prefix: (within?.one('Prefix') ?? legacy)?.text ?? '',
    tags: (within?.all('Tag') ?? []).map((tag) => ({ name: tag.must('Key').text, value: tag.must('Value').text })),
    markers: isEnabled(rule.one('DeleteMarkerReplication')),
    existing: isEnabled(rule.one('ExistingObjectReplication')),
    kms: isEnabled(rule.one('SourceSelectionCriteria')?.one('SseKmsEncryptedObjects')),
    destination: destinationOf(destination),
    storageClass: destination.one('StorageClass')?.text.trim() ?? '',
    kmsKeyId: destination.one('EncryptionConfiguration')?.one('ReplicaKmsKeyID')?.text.trim() ?? '',
  }
  if (found.id.length > 255) throw new S3Error('InvalidArgument', 'ID length should not exceed allowed limit of 255')
  if (found.priority < 0 || found.priority > PRIORITY_MAX) throw invalid(`Priority must be from 0 to ${PRIORITY_MAX}.`)
  if (new Set(found.tags.map(({ name }) => name)).size < found.tags.length) throw invalid('Duplicate Tag Keys are not allowed.')
  if (found.markers && found.tags.length > 0) throw invalid('Delete marker replication is not supported if any Tag filter is specified.')
  if (!/^[\w-]{0,64}$/.test(found.storageClass))
    throw new S3Error('InvalidStorageClass', undefined, { StorageClassRequested: found.storageClass })
  if (found.kms !== (found.kmsKeyId !== '')) throw invalid('SseKmsEncryptedObjects and ReplicaKmsKeyID must be specified together.')
  return found
}

const overlap = (a: ReplicationRule, b: ReplicationRule): boolean => a.prefix.startsWith(b.prefix) || b.prefix.startsWith(a.prefix)

/** @param document has passed its schema. @throws S3Error. */
export function parseConfiguration(document: XmlElement): ReplicationConfiguration {
  if (document.all('Rule').length > RULES_MAX) throw invalid(`A replication configuration can have at most ${RULES_MAX} rules.`)
  const rules = document.all('Rule').map(ruleOf)
  const destinations = new Map<string, Destination>()
  for (const [n, rule] of rules.entries()) {
    const { arn, account } = rule.destination
    if (destinations.has(arn) && destinations.get(arn)?.account !== account)
      throw invalid(`The rules for ${arn} must name the same Account.`)
    destinations.set(arn, rule.destination)
    for (const other of rules.slice(0, n)) {
      if (rule.id !== '' && rule.id === other.id) throw new S3Error('InvalidArgument', 'Rule Id must be unique')
      if (other.destination.arn === arn && other.priority === rule.priority && overlap(rule, other))
        throw invalid(`Found duplicate priority ${rule.priority}: overlapping rules for the same destination need different priorities.`)
    }
  }
  if (destinations.size > DESTINATIONS_MAX) throw invalid(`A bucket can replicate to at most ${DESTINATIONS_MAX} destinations.`)
  return { role: document.one('Role')?.text.trim() ?? '', rules: rules.sort((a, b) => b.priority - a.priority), destinations }
}

export const configurationOf: (bucket: Bucket) => ReplicationConfiguration | undefined = parsedSetting(REPLICATION.name, (document) =>
  parseConfiguration(parseTrustedXml(document, REPLICATION.root)),
)

/** Returns the rule with the highest priority for each destination of a version. @param head undefined for a delete marker. */
export function selectRules({ rules }: ReplicationConfiguration, key: string, head: pb.RgwHead.$Properties | undefined): ReplicationRule[] {
  const has = (wanted: pb.RgwPair.$Properties): boolean =>
    head?.metadata?.tags?.some(({ name, value }) => name === wanted.name && (value ?? '') === wanted.value) ?? false
  const winners = new Map<string, ReplicationRule>()
  for (const rule of rules) {
    const { arn } = rule.destination
    if (rule.enabled && !winners.has(arn) && key.startsWith(rule.prefix) && rule.tags.every(has)) winners.set(arn, rule)
  }
  return [...winners.values()].filter((rule) => (head ? rule.kms || head.crypt?.mode !== 'aws:kms' : rule.markers))
}
