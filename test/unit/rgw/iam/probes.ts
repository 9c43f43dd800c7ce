// Requests that carry condition keys, each with the values that AWS would fill in for it.
import { createHash } from 'node:crypto'
import type { Fixture } from '../harness.ts'
import type { Reply } from '../wire.ts'
import { call, type IdentityProvider, type Params, type Signer, send, tagParams } from './harness.ts'
import { BOUNDARY, operations, sampleCall } from './sample-calls.ts'

export interface Probe {
  readonly action: string
  /** By condition key in lower case. The key of every tag is `team`. */
  readonly values: Params
  send(by: Signer): Promise<Reply>
}

export const BUCKET = 'probed'
const headerKeys = (headers: Params): Params => Object.fromEntries(Object.entries(headers).map(([name, value]) => [`s3:${name}`, value]))
export const md5 = (body: string): Params => ({ 'content-md5': createHash('md5').update(body).digest('base64') })

/** @param versionId of the object `kept`, whose tag `team` is `red`. */
export function s3Probes(fixture: Fixture, versionId: string): Probe[] {
  const probe = (action: string, request: string, values: Params, headers: Params = {}, body = ''): Probe => {
    const [method = '', path = ''] = request.split(' ')
    const sent = { headers: { ...headers, ...(body ? md5(body) : {}) }, body }
    return { action: `s3:${action}`, values: { ...headerKeys(headers), ...values }, send: (by) => send(fixture, by, method, path, sent) }
  }
  const [kept, fresh] = [`/${BUCKET}/kept`, `/${BUCKET}/fresh`]
  const existing = { 's3:existingobjecttag/team': 'red' }
  const tagged = (value: string): Params => ({
    's3:requestobjecttag/team': value,
    's3:requestobjecttagkeys': 'team',
    'aws:requesttag/team': value,
    'aws:tagkeys': 'team',
  })
  const tagSet = (value: string): string => `<Tag><Key>team</Key><Value>${value}</Value></Tag>`
  const grants = Object.fromEntries(
    ['full-control', 'read', 'read-acp', 'write', 'write-acp'].map((name) => [`x-amz-grant-${name}`, 'id=tester']),
  )
  const until = new Date(Date.now() + 2.5 * 86_400_000).toISOString()
  const retention = {
    's3:object-lock-mode': 'GOVERNANCE',
    's3:object-lock-retain-until-date': until,
    's3:object-lock-remaining-retention-days': '3',
  }
  const lock = {
    'x-amz-object-lock-mode': 'GOVERNANCE',
    'x-amz-object-lock-retain-until-date': until,
    'x-amz-object-lock-legal-hold': 'OFF',
  }
  const listing = { 's3:prefix': 'a', 's3:delimiter': '/', 's3:max-keys': '5' }
  const storage = { 'x-amz-storage-class': 'STANDARD' }
  /** On the current version, and on a named one. */
  const twice = (action: string, method: string, query: string, values: Params = {}, headers: Params = {}, body = ''): Probe[] => [
    probe(action, `${method} ${kept}?${query}`, { ...existing, ...values }, headers, body),
    probe(
      action.replace('Object', 'ObjectVersion'),
      `${method} ${kept}?${query}${query && '&'}versionId=${versionId}`,
      { ...existing, ...values, 's3:versionid': versionId },
      headers,
      body,
    ),
  ]
  const configuration = `<CreateBucketConfiguration><LocationConstraint>eu-west-1</LocationConstraint><Tags>${tagSet('blue')}</Tags></CreateBucketConfiguration>`
  return [
    ...twice('GetObject', 'GET', ''),
    ...twice('GetObjectAcl', 'GET', 'acl'),
    ...twice('GetObjectTagging', 'GET', 'tagging'),
    ...twice('GetObjectAttributes', 'GET', 'attributes', {}, { 'x-amz-object-attributes': 'ETag' }),
    ...twice('PutObjectAcl', 'PUT', 'acl', {}, { 'x-amz-acl': 'private', ...storage }),
    ...twice('PutObjectAcl', 'PUT', 'acl', {}, grants),
    ...twice('PutObjectTagging', 'PUT', 'tagging', tagged('red'), {}, `<Tagging><TagSet>${tagSet('red')}</TagSet></Tagging>`),
    ...twice('DeleteObjectTagging', 'DELETE', 'tagging'),
    probe('ListBucket', `GET /${BUCKET}?prefix=a&delimiter=%2F&max-keys=5`, listing),
    probe('ListBucketVersions', `GET /${BUCKET}?versions&prefix=a&delimiter=%2F&max-keys=5`, listing),
    probe('PutBucketAcl', `PUT /${BUCKET}?acl`, {}, { 'x-amz-acl': 'private' }),
    probe('PutBucketAcl', `PUT /${BUCKET}?acl`, {}, grants),
    probe(
      'CreateBucket',
      'PUT /created',
      { 's3:locationconstraint': 'eu-west-1', ...tagged('blue') },
      { 'x-amz-acl': 'private', 'x-amz-object-ownership': 'ObjectWriter', 'x-amz-bucket-namespace': 'global' },
      configuration,
    ),
    probe('CreateBucket', 'PUT /created', {}, grants),
    probe(
      'PutObject',
      `PUT ${fresh}`,
      { ...tagged('blue'), ...retention, 's3:object-lock-legal-hold': 'OFF', 's3:objectcreationoperation': 'true' },
      {
        ...lock,
        ...storage,
        'x-amz-acl': 'private',
        'x-amz-tagging': 'team=blue',
        'x-amz-website-redirect-location': '/a',
        'x-amz-server-side-encryption': 'aws:kms',
        'x-amz-server-side-encryption-aws-kms-key-id': 'key',
        'if-none-match': '*',
      },
      'x',
    ),
    probe(
      'PutObject',
      `PUT ${fresh}`,
      {},
      { ...grants, 'if-match': '"1"', 'x-amz-server-side-encryption-customer-algorithm': 'AES256' },
      'x',
    ),
    probe('PutObject', `POST ${fresh}?uploads`, { 's3:objectcreationoperation': 'false' }),
    probe(
      'PutObject',
      `PUT ${fresh}`,
      { 's3:x-amz-copy-source': `${BUCKET}/kept`, 's3:requestobjecttag/team': 'red' },
      {
        'x-amz-copy-source': `%2F${BUCKET}/k%65pt?versionId=${versionId}`,
        'x-amz-metadata-directive': 'REPLACE',
        'x-amz-object-annotation-directive': 'COPY',
      },
    ),
    {
      ...probe('GetObjectVersion', `PUT ${fresh}`, {}, { 'x-amz-copy-source': `${BUCKET}/kept?versionId=${versionId}` }),
      values: { ...existing, 's3:versionid': versionId },
    },
    probe(
      'PutObjectRetention',
      `PUT ${kept}?retention`,
      retention,
      {},
      `<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>${until}</RetainUntilDate></Retention>`,
    ),
    probe(
      'PutObjectLegalHold',
      `PUT ${kept}?legal-hold`,
      { 's3:object-lock-legal-hold': 'OFF' },
      {},
      '<LegalHold><Status>OFF</Status></LegalHold>',
    ),
    probe('DeleteObject', `DELETE ${fresh}`, {}, { 'if-match': '"1"' }),
    probe('DeleteObjectVersion', `DELETE ${fresh}?versionId=null`, { 's3:versionid': 'null' }),
    probe(
      'DeleteObjectVersion',
      `POST /${BUCKET}?delete`,
      { 's3:versionid': 'null' },
      {},
      '<Delete><Object><Key>fresh</Key><VersionId>null</VersionId></Object></Delete>',
    ),
  ]
}

/** The sample call of each operation of IAM and SNS. Every existing user, role, policy, provider and topic has the tag `team` = `red`. */
export function serviceProbes(fixture: Fixture, provider: IdentityProvider): Probe[] {
  return operations
    .filter(({ service }) => service !== 'sts')
    .map((operation) => {
      const { service, name, input } = operation
      const hasTags = input.members?.['Tags'] !== undefined
      const params: Params = {
        ...sampleCall(operation, provider),
        ...(hasTags && tagParams('team', 'blue')),
        ...(/^Create(?:User|Role)$/.test(name) && { PermissionsBoundary: BOUNDARY }),
      }
      const isOnExisting = !/^(?:Create|List)(?:User|Role|Policy|Policies|OpenIDConnectProvider|Topic)s?$/.test(name)
      const values = {
        ...(hasTags && { 'aws:requesttag/team': 'blue' }),
        ...((hasTags || name.startsWith('Untag')) && { 'aws:tagkeys': 'team' }),
        ...(isOnExisting && { 'aws:resourcetag/team': 'red', 'iam:resourcetag/team': 'red' }),
        ...(/User|Role/.test(name) &&
          !name.startsWith('Create') && { 'iam:permissionsboundary': params['PermissionsBoundary'] ?? BOUNDARY }),
        ...(/^Create(?:User|Role)$/.test(name) && { 'iam:permissionsboundary': BOUNDARY }),
        ...(params['PolicyArn'] && { 'iam:policyarn': params['PolicyArn'] }),
      }
      return { action: `${service}:${name}`, values, send: (by: Signer) => call(fixture, name, params, by) }
    })
}
