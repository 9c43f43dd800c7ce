// STS operations, which issue temporary credentials for the caller or for a role that the caller can assume.
import { claimKeys, sessionClaims } from '../access/condition-keys.ts'
import { userIdOf } from '../access/global-keys.ts'
import { type AccessQuery, explain, findStatement, type Requester } from '../access/policy.ts'
import { arnOf, roleArn, sessionArn } from '../access/principals.ts'
import { WEB_IDENTITY } from '../auth/key-holder.ts'
import { ServiceError } from '../common/service-error.ts'
import { providerArn, providerName } from '../identity/providers.ts'
import { checkPolicy, type Role } from '../identity/roles.ts'
import type { Session } from '../identity/sessions.ts'
import { uniqueIdOf } from '../identity/users.ts'
import type { XmlNode } from '../xml/mod.ts'
import { accessDenied, prohibition, questionOf } from './authorize.ts'
import type { ServiceCall, ServiceOperations } from './call.ts'
import { identityTarget, ROLE } from './entities.ts'
import { webIdentityOf } from './web-identity.ts'

/** The maximum length of a session policy, and of a session's claims. Both are sent in the session token with every request. */
const PACKED_MAX = 2048
const SELF_S = 43_200
const ROLE_S = 3600
/** The maximum duration of a session that is created by role chaining. */
const CHAINED_MAX_S = 3600

async function credentialsNode({ store }: ServiceCall, identity: Omit<Session, 'expiresMs'>, seconds: number): Promise<XmlNode> {
  const expiresMs = store.context.env.clock.now() + seconds * 1000
  const { accessKey, secretKey, token } = await store.sessions.issue({ ...identity, expiresMs })
  return { AccessKeyId: accessKey, SecretAccessKey: secretKey, SessionToken: token, Expiration: new Date(expiresMs).toISOString() }
}

/**
 * Returns the requested role if its trust policy allows the caller and the caller's own policies do not forbid it. A missing role gets the
 * same response as a denial. @param claims of a web identity, as condition keys. @throws ServiceError AccessDenied.
 */
async function trustingRole(call: ServiceCall, action: string, claims?: ReadonlyMap<string, readonly string[]>): Promise<Role> {
  const arn = call.input.required('RoleArn')
  const refused = (reason: string): ServiceError => accessDenied(call, action, arn, reason)
  const name = arn.slice(arn.lastIndexOf('/') + 1)
  const role = /^[\w+=,.@-]{1,64}$/.test(name) ? await call.store.roles.brief(name) : undefined
  if (!role || roleArn(role.name, role.path) !== arn.replace(/^arn:aws[a-z-]*:iam::[^:]*:/, 'arn:aws:iam:::'))
    throw refused('the role does not exist')
  const asked = questionOf(call, [action, identityTarget(ROLE, role.name, role)])
  const own: AccessQuery = { ...asked, keys: (key) => asked.keys(key) ?? claims?.get(key) }
  const prohibited = prohibition(call, own)
  if (prohibited !== undefined) throw refused(prohibited)
  const question = { ...own, hasOwnAllow: findStatement(call.requester.policies, 'Allow', own) !== undefined }
  const trust = [call.store.roles.trustOf(role)]
  const denial = findStatement(trust, 'Deny', question)
  if (denial) throw refused(explain(denial))
  if (!findStatement(trust, 'Allow', question)) throw refused("the role's trust policy does not allow the caller to assume the role")
  return role
}

/** @throws ServiceError, SepiolaError. */
async function openRoleSession(
  call: ServiceCall,
  role: Role,
  origin: Pick<Session, 'uid' | 'userId' | 'provider' | 'claims'>,
): Promise<XmlNode> {
  const { input, requester } = call
  const name = input.required('RoleSessionName')
  const seconds = input.integer('DurationSeconds') ?? Math.min(ROLE_S, role.maxSessionS)
  if (seconds > role.maxSessionS)
    throw new ServiceError('ValidationError', 'The requested DurationSeconds exceeds the MaxSessionDuration set for this role.')
  if (requester.role && seconds > CHAINED_MAX_S)
    throw new ServiceError(
      'ValidationError',
      'The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.',
    )
  const policy = input.text('Policy')
  if (policy !== undefined && policy.length > PACKED_MAX)
    throw new ServiceError('PackedPolicyTooLarge', `The session policy is longer than the limit of ${PACKED_MAX} characters.`)
  const policies = policy === undefined ? undefined : [checkPolicy(policy, 'identity')]
  return {
    Credentials: await credentialsNode(call, { ...origin, role: role.name, roleId: role.id, name, policies }, seconds),
    AssumedRoleUser: { AssumedRoleId: `${role.id}:${name}`, Arn: sessionArn(role.name, name) },
    PackedPolicySize: policy === undefined ? undefined : Math.ceil((policy.length * 100) / PACKED_MAX),
  }
}

/** For calls that need no permission, or that `trustingRole` decides. */
const nothing = async (): Promise<[]> => []

export const stsOperations: ServiceOperations = {
  AssumeRole: {
    takes: ['RoleArn', 'RoleSessionName', 'DurationSeconds', 'Policy', 'ExternalId'],
    needs: nothing,
    async run(call) {
      const role = await trustingRole(call, 'sts:AssumeRole')
      return openRoleSession(call, role, { uid: call.user.uid, userId: uniqueIdOf(call.user) })
    },
  },
  AssumeRoleWithWebIdentity: {
    takes: ['RoleArn', 'RoleSessionName', 'DurationSeconds', 'Policy', 'WebIdentityToken'],
    needs: nothing,
    async run(unsigned) {
      const { provider, subject, audience, claims } = await webIdentityOf(unsigned)
      const name = providerName(provider.url)
      // Two providers may use the same subject.
      const uid = `${WEB_IDENTITY}${name}/${subject}`
      const requester: Requester = { uid, admin: false, policies: [], provider: providerArn(provider) }
      const call = { ...unsigned, requester }
      const role = await trustingRole(call, 'sts:AssumeRoleWithWebIdentity', claimKeys(name, claims))
      const kept = Object.fromEntries(Object.entries(claims).filter(([claim]) => sessionClaims.includes(claim)))
      if (JSON.stringify(kept).length > PACKED_MAX)
        throw new ServiceError(
          'PackedPolicyTooLarge',
          `The token's claims ${sessionClaims.join(', ')} exceed the limit of ${PACKED_MAX} characters in total.`,
        )
      const result = await openRoleSession(call, role, { uid, provider: name, claims: kept })
      return { ...result, SubjectFromWebIdentityToken: subject, Audience: audience, Provider: provider.url }
    },
  },
  GetCallerIdentity: {
    takes: [],
    needs: nothing,
    run: async ({ requester, user }) => ({ Arn: arnOf(requester) ?? '', UserId: userIdOf(requester) ?? '', Account: user.uid }),
  },
  GetSessionToken: {
    takes: ['DurationSeconds'],
    needs: async (_call, action) => [[action, { arn: '*' }]],
    async run(call) {
      const { user, requester, input } = call
      const identity = { uid: user.uid, userId: uniqueIdOf(user), subuser: requester.subuser, subuserKey: requester.subuserKey }
      return { Credentials: await credentialsNode(call, identity, input.integer('DurationSeconds') ?? SELF_S) }
    },
  },
}
