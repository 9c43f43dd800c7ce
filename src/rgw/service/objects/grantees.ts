// Parses the grants in x-amz-acl, x-amz-grant-* and the document of PUT ?acl. Accounts and users are looked up by ID or by email address.

import { cannedAcl, type Grant, groupOf, isPublicAcl, type Permission, permissions } from '../../access/acl.ts'
import { S3Error } from '../../common/errors.ts'
import type { XmlElement } from '../../http/xml/mod.ts'
import { accessOf } from '../../storage/buckets/access.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { notePublicAcl } from '../calls/access-warnings.ts'
import type { S3Call } from '../calls/call.ts'
import { checkNotBlocked } from '../calls/refuse.ts'

const GRANTS_MAX = 100

const grantHeaders: Readonly<Record<string, Permission>> = {
  'x-amz-grant-read': 'READ',
  'x-amz-grant-write': 'WRITE',
  'x-amz-grant-read-acp': 'READ_ACP',
  'x-amz-grant-write-acp': 'WRITE_ACP',
  'x-amz-grant-full-control': 'FULL_CONTROL',
}

const invalid = (name: string, value: string, what = 'Invalid id'): S3Error =>
  new S3Error('InvalidArgument', what, { ArgumentName: name, ArgumentValue: value })

const tooMany = (): S3Error => new S3Error('MalformedACLError', `The ACL has more than the limit of ${GRANTS_MAX} grants.`)

/** A grant as the client wrote it. */
interface NamedGrant {
  /** id, uri or emailaddress. */
  readonly kind: string
  readonly value: string
  readonly permission: Permission
}

async function knownId({ owner, store }: S3Call, id: string): Promise<string> {
  if (id !== owner.id && (await store.ownerName(id)) === undefined) throw invalid('CanonicalUser/ID', id)
  return id
}

/** Looks up the grantees. All e-mail addresses together cost one scan of the users. */
async function resolve(call: S3Call, named: readonly NamedGrant[]): Promise<Grant[]> {
  const emails = named.filter(({ kind }) => kind === 'emailaddress').map(({ value }) => value)
  // A grant to the address of a user in an account goes to the account, because ACLs name accounts.
  const users = (await call.store.users.byEmails(emails)).map(({ uid, accountId, email }) => ({ id: accountId ?? uid, email }))
  const addressed = [...users, ...(emails.length > 0 ? await call.store.accounts.list() : [])]
  return Promise.all(
    named.map(async ({ kind, value, permission }): Promise<Grant> => {
      if (kind === 'id') return { id: await knownId(call, value), permission }
      if (kind === 'uri') {
        const group = groupOf(value)
        if (!group) throw invalid('uri', value, 'Invalid group uri')
        return { group, permission }
      }
      const found = new Set(
        addressed.filter(({ email }) => email !== '' && email.toLowerCase() === value.toLowerCase()).map(({ id }) => id),
      )
      if (found.size === 1) return { id: [...found][0], permission }
      throw new S3Error(found.size === 0 ? 'UnresolvableGrantByEmailAddress' : 'AmbiguousGrantByEmailAddress')
    }),
  )
}

/** Parses `id="alice", uri="..."`. */
function headerGrants(text: string, permission: Permission): NamedGrant[] {
  const found: NamedGrant[] = []
  // Anchored, so that each character is read once.
  const first = /^(id|uri|emailAddress)\s*=\s*(?:"([^"]*)"|([^,"\s]+))\s*(?:,|$)/i
  let rest = text.trimStart()
  do {
    const [all, kind, quoted, plain] = first.exec(rest) ?? []
    if (all === undefined || kind === undefined) throw invalid('x-amz-grant', text, 'Argument format not recognized')
    if (found.push({ kind: kind.toLowerCase(), value: quoted ?? plain ?? '', permission }) > GRANTS_MAX) throw tooMany()
    rest = rest.slice(all.length).trimStart()
  } while (rest !== '')
  return found
}

/** Returns the grants in the headers, or undefined if the request has no ACL headers. @throws S3Error. */
export async function grantsOfHeaders(call: S3Call, owner: string, bucketOwner: string): Promise<Grant[] | undefined> {
  const canned = call.headers.get('x-amz-acl')
  const given = Object.entries(grantHeaders).flatMap(([name, permission]) => {
    const value = call.headers.get(name)
    return value === undefined ? [] : [{ value, permission }]
  })
  if (canned !== undefined && given.length > 0)
    throw new S3Error('InvalidRequest', 'Specifying both Canned ACLs and Header Grants is not allowed')
  if (canned !== undefined) {
    const grants = cannedAcl(canned, owner, bucketOwner)
    if (!grants) throw invalid('x-amz-acl', canned, undefined)
    return grants
  }
  if (given.length === 0) return undefined
  const named = given.flatMap(({ value, permission }) => headerGrants(value, permission))
  if (named.length > GRANTS_MAX) throw tooMany()
  return resolve(call, named)
}

/** @throws S3Error MalformedACLError, InvalidArgument. */
export async function grantsOfDocument(call: S3Call, document: XmlElement): Promise<Grant[]> {
  const grants = document.must('AccessControlList').all('Grant')
  if (grants.length > GRANTS_MAX) throw tooMany()
  return resolve(
    call,
    grants.map((grant) => {
      const text = grant.must('Permission').text.trim()
      const permission = permissions.find((one) => one === text)
      const grantee = grant.must('Grantee')
      const [kind, element] = (['id', 'uri', 'emailaddress'] as const)
        .map((name, n) => [name, grantee.one(['ID', 'URI', 'EmailAddress'][n] as string)] as const)
        .find(([, one]) => one !== undefined) ?? [undefined, undefined]
      if (!permission || !kind || !element) throw new S3Error('MalformedACLError')
      return { kind, value: element.text.trim(), permission }
    }),
  )
}

/** @throws S3Error AccessDenied, AccessControlListNotSupported where the bucket's settings forbid such an ACL. */
export function checkAcl(call: S3Call, bucket: Bucket, grants: readonly Grant[]): void {
  if (accessOf(bucket).ownership === 'BucketOwnerEnforced') {
    const ownerAlone = grants.length > 0 && grants.every(({ id, permission }) => id === bucket.owner && permission === 'FULL_CONTROL')
    if (!ownerAlone) throw new S3Error('AccessControlListNotSupported')
  }
  if (isPublicAcl(grants)) checkNotBlocked(call, bucket, 'BlockPublicAcls')
  notePublicAcl(call, bucket, grants)
}
