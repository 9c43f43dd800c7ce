// The rows of the operations on policies and ACLs.
import { onObject } from './objects.ts'
import { after, type Fields, type Prepare, type Rows } from './row.ts'

const policyOf = (bucket: unknown, Effect: string, Action: string): Fields => ({
  Policy: JSON.stringify({ Statement: { Effect, Principal: '*', Action, Resource: `arn:aws:s3:::${bucket}/*` } }),
})
const harmlessPolicyOf = (bucket: unknown): Fields => policyOf(bucket, 'Deny', 's3:GetObjectTorrent')
const harmlessPolicy: Prepare = ({ bucket }) => harmlessPolicyOf(bucket)
const publicPolicy: Prepare = ({ bucket }) => policyOf(bucket, 'Allow', 's3:GetObject')

const ACL = {
  Owner: { ID: 'tester', DisplayName: 'Tester' },
  Grants: [
    { Permission: 'FULL_CONTROL', Grantee: { Type: 'CanonicalUser', ID: 'tester', DisplayName: 'Tester' } },
    { Permission: 'WRITE', Grantee: { Type: 'Group', URI: 'http://acs.amazonaws.com/groups/s3/LogDelivery' } },
  ],
}
const grantee = (type: string): string => `Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="${type}"`
const Grant = [
  { [grantee('CanonicalUser')]: { ID: 'admin', DisplayName: 'admin' }, Permission: 'FULL_CONTROL' },
  { [grantee('Group')]: { URI: 'http://acs.amazonaws.com/groups/global/AllUsers' }, Permission: 'READ' },
]
const XML_ACL = { AccessControlPolicy: { Owner: { ID: 'admin' }, AccessControlList: { Grant } } }
const ACL_ELEMENTS = /^(Owner\.(ID|DisplayName)|Grants\.(Permission|Grantee\.(Type|DisplayName|EmailAddress|ID|URI)))$/
const PUBLIC_READ = { Grants: [{}, {}] }

export const accessRows: Rows = {
  PutBucketPolicy: { input: harmlessPolicy, effect: ['GetBucketPolicy', ({ Policy }) => ({ Policy })] },
  GetBucketPolicy: {
    input: after('PutBucketPolicy', harmlessPolicy),
    answer: ({ Bucket }) => harmlessPolicyOf(Bucket),
  },
  GetBucketPolicyStatus: { tour: after('PutBucketPolicy', publicPolicy), answer: { PolicyStatus: { IsPublic: true } } },
  DeleteBucketPolicy: { tour: after('PutBucketPolicy', harmlessPolicy), effect: ['GetBucketPolicy', 'NoSuchBucketPolicy'] },
  PutBucketAcl: {
    input: () => ({ ACL: 'private' }),
    tour: () => ({ ACL: 'public-read' }),
    effect: ['GetBucketAcl', PUBLIC_READ],
    documents: [ACL],
    obeyed: ACL_ELEMENTS,
    fuzz: [['PUT /BUCKET?acl', XML_ACL]],
  },
  GetBucketAcl: { tour: after('PutBucketAcl', () => ({ ACL: 'public-read' })), answer: PUBLIC_READ },
  PutObjectAcl: {
    input: onObject({ ACL: 'private' }),
    tour: onObject({ ACL: 'public-read' }),
    effect: ['GetObjectAcl', PUBLIC_READ],
    documents: [ACL],
    obeyed: ACL_ELEMENTS,
    fuzz: [['PUT /BUCKET/key?acl', XML_ACL]],
  },
  GetObjectAcl: { input: onObject(), tour: onObject({}, { ACL: 'public-read' }), answer: PUBLIC_READ },
}
