// STS: temporary credentials, for oneself or for a role that one may act in.
import { findStatement, type Policy, parsePolicy, type Question } from '../access/policy.ts'
import { arnOf, principalKey, type Requester, roleArn, sessionArn } from '../access/principals.ts'
import type { XmlNode } from '../xml.ts'
import { need, type ServiceAction, type ServiceCall, ServiceError } from './call.ts'
import { WEB_IDENTITY } from './holder.ts'
import { providerArn, providerName } from './providers.ts'
import { checkPolicy, checkSessionLength, type Role } from './roles.ts'
import type { Credentials, Session } from './sessions.ts'
import { webIdentityOf } from './web-identity.ts'

const POLICY_MAX = 2048
const SELF_S = 43_200
const SELF_MAX_S = 129_600

const credentialsNode = ({ accessKey, secretKey, token }: Credentials, { expiresMs }: Session): XmlNode => ({
  AccessKeyId: accessKey,
  SecretAccessKey: secretKey,
  SessionToken: token,
  Expiration: new Date(expiresMs).toISOString(),
})

const denied = (who: Requester, action: string, resource: string): ServiceError =>
  new ServiceError(
    'AccessDenied',
    `User: ${arnOf(who) ?? 'anonymous'} is not authorized to perform: ${action} on resource: ${resource}`,
    403,
  )

/** A role's trust must name who asks, and nothing of the asker's own may deny it. */
export function checkTrust(role: Role, question: Question): void {
  const trust: Policy = parsePolicy(role.trust, { kind: 'trust' }, `the trust of role ${role.name}`)
  const { who, action, resource } = question
  if (findStatement([...who.policies, trust], 'Deny', question) || !findStatement([trust], 'Allow', question))
    throw denied(who, action, resource)
}

/** The role that a call names, and a session in it. @throws ServiceError, SepiolaError. */
export async function roleSession(call: ServiceCall, uid: string): Promise<{ role: Role; session: Session; name: string }> {
  const arn = need(call, 'RoleArn')
  const name = need(call, 'RoleSessionName')
  if (!/^[\w+=,.@-]{2,64}$/.test(name))
    throw new ServiceError('ValidationError', 'RoleSessionName has 2 to 64 letters, digits and + = , . @ _ -')
  const missing = [...call.params.keys()].find((one) =>
    /^(PolicyArns|Tags|TransitiveTagKeys|ProvidedContexts)\.|^(SerialNumber|TokenCode)$/.test(one),
  )
  if (missing) throw new ServiceError('ValidationError', `${missing.split('.')[0]} is not supported for sessions.`)
  const found = await call.store.roles.brief(arn.split('/').at(-1) ?? '')
  // Whether there is such a role is nobody's business who may not act in it.
  if (!found || roleArn(found.name, found.path) !== arn.replace(/^arn:aws[a-z-]*:iam::[^:]*:/, 'arn:aws:iam:::'))
    throw denied(call.requester, 'sts:AssumeRole', arn)
  const seconds = checkSessionLength(Number(call.params.get('DurationSeconds') ?? Math.min(3600, found.maxSessionS)))
  if (seconds > found.maxSessionS)
    throw new ServiceError('ValidationError', 'The requested DurationSeconds exceeds the MaxSessionDuration set for this role.')
  const policy = call.params.get('Policy')
  if ((policy?.length ?? 0) > POLICY_MAX)
    throw new ServiceError('PackedPolicyTooLarge', `A session's policy has at most ${POLICY_MAX} characters.`)
  const expiresMs = call.store.context.env.clock.now() + seconds * 1000
  return {
    role: found,
    name,
    session: { uid, role: found.name, name, expiresMs, ...(policy ? { policies: [checkPolicy(policy, 'identity')] } : {}) },
  }
}

export async function roleCredentials({ store }: ServiceCall, role: Role, session: Session): Promise<XmlNode> {
  const name = session.name ?? ''
  return {
    Credentials: credentialsNode(await store.sessions.issue(session), session),
    AssumedRoleUser: { AssumedRoleId: `${role.id}:${name}`, Arn: sessionArn(role.name, name) },
    PackedPolicySize: session.policies ? Math.ceil(((session.policies[0]?.length ?? 0) * 100) / POLICY_MAX) : undefined,
  }
}

export const stsActions: Readonly<Record<string, ServiceAction>> = {
  async AssumeRoleWithWebIdentity(call) {
    const { provider, subject, audience, claims } = await webIdentityOf(call)
    // Two providers may know somebody by one name.
    const uid = `${WEB_IDENTITY}${providerName(provider.url)}/${subject}`
    const { role, session } = await roleSession(call, uid)
    const who: Requester = { uid, admin: false, policies: [], provider: providerArn(provider) }
    const resource = roleArn(role.name, role.path)
    checkTrust(role, { who, action: 'sts:AssumeRoleWithWebIdentity', resource, keys: (name) => claims.get(name) })
    const result = await roleCredentials(call, role, session)
    return { ...result, SubjectFromWebIdentityToken: subject, Audience: audience, Provider: provider.url }
  },
  async GetCallerIdentity({ requester, user }) {
    return { Arn: arnOf(requester) ?? '', UserId: principalKey(requester, 'aws:userid') ?? '', Account: user.uid }
  },
  async GetSessionToken(call) {
    const { requester, user, store, params } = call
    if (requester.role) throw denied(requester, 'sts:GetSessionToken', '*')
    const seconds = Number(params.get('DurationSeconds') ?? SELF_S)
    if (!Number.isInteger(seconds) || seconds < 900 || seconds > SELF_MAX_S)
      throw new ServiceError('ValidationError', `DurationSeconds is 900 to ${SELF_MAX_S}.`)
    const session = { uid: user.uid, expiresMs: store.context.env.clock.now() + seconds * 1000 }
    return { Credentials: credentialsNode(await store.sessions.issue(session), session) }
  },
  async AssumeRole(call) {
    const { requester, user, params } = call
    const { role, session } = await roleSession(call, user.uid)
    const keys = (name: string): readonly string[] | undefined => {
      const value =
        name === 'sts:externalid' ? params.get('ExternalId') : name === 'sts:rolesessionname' ? session.name : principalKey(requester, name)
      return value === undefined ? undefined : [value]
    }
    checkTrust(role, { who: requester, action: 'sts:AssumeRole', resource: roleArn(role.name, role.path), keys })
    return roleCredentials(call, role, session)
  },
}
