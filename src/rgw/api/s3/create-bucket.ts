// CreateBucket: PUT /bucket

import { splitBucketName } from '../../access/accounts.ts'
import { ofOwner } from '../../access/acl.ts'
import { isBucketName } from '../../common/bucket-names.ts'
import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, type RequestDocument, xmlDocument } from '../../http/xml/mod.ts'
import { structure, text, unsupported } from '../../http/xml/schema.ts'
import { tagList } from '../../http/xml/shared-elements.ts'
import { createBucket as create, createAgain, precheckCreation } from '../../service/buckets/create.ts'
import { refuseHeaders, type S3Call } from '../../service/calls/call.ts'
import type { Tag } from '../../service/calls/tagging-header.ts'
import { grantsOfHeaders } from '../../service/objects/grantees.ts'
import { newLockSetting } from '../../service/objects/locks.ts'
import { checkTags } from '../../service/objects/metadata.ts'
import { aclRecord } from '../../storage/buckets/access.ts'
import type { BucketSettings } from '../../storage/buckets/buckets.ts'
import { DEFAULT_LOCATION } from '../../storage/buckets/layout.ts'
import { ownerships } from './access-settings.ts'
import type { Operation } from './operation.ts'
import { TAGS_SETTING, tagsOf } from './tagging.ts'

/** Reads the ACL and the Object Ownership of the new bucket from the headers. @throws S3Error. */
async function accessSettings(call: S3Call): Promise<BucketSettings> {
  const { headers, owner } = call
  const ownership = headers.get('x-amz-object-ownership')
  if (ownership !== undefined && !ownerships.some((one) => one === ownership))
    throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-object-ownership', ArgumentValue: ownership })
  const grants = await grantsOfHeaders(call, owner.id, owner.id)
  if (ownership === 'BucketOwnerEnforced' && grants?.some(({ id }) => id !== owner.id))
    throw new S3Error('InvalidBucketAclWithObjectOwnership')
  const isPrivate = !grants || JSON.stringify(grants) === JSON.stringify([ofOwner(owner.id)])
  const document = xmlDocument('OwnershipControls', { Rule: { ObjectOwnership: ownership } })
  return {
    acl: isPrivate ? undefined : aclRecord(grants),
    settings: ownership === undefined ? [] : [{ name: 'ownershipControls', document: Buffer.from(document) }],
  }
}

const CONFIGURATION: RequestDocument = {
  root: 'CreateBucketConfiguration',
  schema: structure({ LocationConstraint: text, Tags: tagList, Location: unsupported, Bucket: unsupported }),
}

/** Reads the request's document, which is optional. @throws S3Error. */
async function readConfiguration(call: S3Call): Promise<{ requestTags: Tag[]; locationConstraint?: string | undefined }> {
  const { body } = await readDocument(call.body, call.headers, call.verified, 16_384)
  if (body.byteLength === 0) return { requestTags: [] }
  const configuration = parseXml(body, CONFIGURATION)
  configuration.refuse('Location', 'Bucket')
  return {
    requestTags: configuration.one('Tags') ? checkTags(tagsOf(configuration, 'Tags'), 'Bucket') : [],
    locationConstraint: configuration.one('LocationConstraint')?.text.trim() || undefined,
  }
}

/** Returns the region to store, which is empty for the gateway's own. @throws S3Error IllegalLocationConstraintException. */
function regionFor({ verified, region }: S3Call, constraint = ''): string {
  if (['', 'us-east-1', region].includes(constraint)) return ''
  // A client can create buckets only in the region that it signs for. A us-east-1 client or an unsigned request can use any region.
  const signed = verified.claim.scope.region || 'us-east-1'
  if (constraint === DEFAULT_LOCATION || (/^[\w-]{1,63}$/.test(constraint) && [constraint, 'us-east-1'].includes(signed))) return constraint
  throw new S3Error(
    'IllegalLocationConstraintException',
    `The ${constraint} location constraint is incompatible for the region specific endpoint this request was sent to.`,
  )
}

/** @throws S3Error. */
async function settingsOf(call: S3Call, tags: readonly Tag[]): Promise<BucketSettings> {
  const access = await accessSettings(call)
  const tagging = xmlDocument('Tagging', { TagSet: { Tag: tags.map(({ name, value }) => ({ Key: name, Value: value })) } })
  if (tags.length > 0) access.settings?.push({ name: TAGS_SETTING, document: Buffer.from(tagging) })
  const locks = call.headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() ?? 'false'
  if (locks === 'false') return access
  if (locks !== 'true') throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-bucket-object-lock-enabled' })
  const settings = [...(access.settings ?? []), newLockSetting()]
  return { ...access, settings, versioning: 'Enabled', versionedMs: call.store.context.env.clock.now() }
}

export const createBucket: Operation = {
  name: 'CreateBucket',
  request: 'PUT /bucket',
  action: 's3:CreateBucket',
  async run(call) {
    precheckCreation(call)
    const { name } = splitBucketName(call.bucket)
    // A DNS label cannot start or end with '-'. Existing buckets with such a name remain usable.
    if (!isBucketName(name) || (/\.-|-\./.test(name) && !(await call.store.buckets.find(call.bucket))))
      throw new S3Error('InvalidBucketName', undefined, { BucketName: call.bucket })
    refuseHeaders(call.headers)
    const asked = await readConfiguration(call)
    const wanted = { region: regionFor(call, asked.locationConstraint), settings: await settingsOf(call, asked.requestTags), asked }
    if (!(await create(call, wanted))) await createAgain(call, wanted)
    return { status: 200, headers: { location: `/${name}` }, body: new Uint8Array(0) }
  },
}
