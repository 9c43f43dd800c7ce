// IAM roles, stored by name. A role has a trust policy, which controls who can assume it, and permission policies.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { identityPolicies } from '../access/identity.ts'
import { type PolicyKind, parsePolicy, parseStoredPolicy } from '../access/parse-policy.ts'
import type { Policy, Requester } from '../access/policy.ts'
import { PolicyError } from '../access/policy-error.ts'
import { roleArn } from '../access/principals.ts'
import { TtlCache } from '../bucket/cache.ts'
import { decodeRecord, encodeRecord } from '../bucket/layout.ts'
import { isCode } from '../common/errors.ts'
import { optionsToReplace, type Pools } from '../common/rados.ts'
import { type NameValue, namedOf } from './users.ts'

export interface Role {
  readonly name: string
  readonly path: string
  readonly id: string
  readonly description: string
  readonly createdMs: number
  readonly trust: string
  readonly maxSessionS: number
  readonly policies: readonly NameValue[]
  readonly attached: readonly string[]
  readonly tags: readonly NameValue[]
}

export const SESSION_MIN_S = 900
export const SESSION_MAX_S = 43_200
const SESSION_S = 3600
/**
 * The maximum size of a trust policy, and of all inline policies of a user or role, excluding white space. AWS allows at most half of this.
 */
export const POLICIES_MAX = 20_480

export const policySize = (text: string): number => text.replace(/\s/g, '').length

const invalid = (message: string): SepiolaError => new SepiolaError('EINVAL', message)
const encodeRole = (role: Role): Uint8Array =>
  encodeRecord(pb.RgwRole, { ...role, policies: [...role.policies], attached: [...role.attached], tags: [...role.tags] })
function decodeRole(bytes: Uint8Array): Role {
  const { name, path, id, description, createdMs, trust, maxSessionS, policies, attached, tags } = decodeRecord(pb.RgwRole, bytes, 'a role')
  const base = { name, path, id, description, createdMs, trust, maxSessionS, attached }
  return { ...base, policies: namedOf(policies), tags: namedOf(tags) }
}

/** Validates an identity-based policy or a trust policy, and returns it. @throws SepiolaError EINVAL. */
export function checkPolicy(text: string, kind: Extract<PolicyKind, { kind: 'identity' | 'trust' }>['kind']): string {
  if (policySize(text) > POLICIES_MAX) throw invalid(`the policy is not valid: it has more than ${POLICIES_MAX} characters`)
  try {
    parsePolicy(text, { kind }, '')
    return text
  } catch (error) {
    if (error instanceof PolicyError) throw invalid(`the policy is not valid: ${error.message}`)
    throw error
  }
}
/** Validates a session duration of 900 to 43,200 seconds, and returns it. @throws SepiolaError EINVAL. */
export function checkSessionLength(seconds: number): number {
  if (!Number.isInteger(seconds) || seconds < SESSION_MIN_S || seconds > SESSION_MAX_S)
    throw invalid(`invalid session duration ${seconds}: expected ${SESSION_MIN_S} to ${SESSION_MAX_S} seconds`)
  return seconds
}

export class Roles {
  readonly #env: Pick<Env, 'clock' | 'random'>
  readonly #pool: Pools['roles']
  readonly #cache: TtlCache<Role | undefined>
  readonly #policies = new WeakMap<Role, readonly Policy[]>()
  readonly #trusts = new WeakMap<Role, Policy>()

  constructor(env: Pick<Env, 'clock' | 'random'>, pools: Pick<Pools, 'roles'>) {
    this.#env = env
    this.#pool = pools.roles
    this.#cache = new TtlCache(env.clock)
  }

  /** @throws SepiolaError EEXIST, EINVAL. */
  async create(given: Pick<Role, 'name' | 'trust'> & Partial<Pick<Role, 'path' | 'description' | 'maxSessionS' | 'tags'>>): Promise<Role> {
    const { name, trust, path = '/', description = '', maxSessionS = SESSION_S, tags = [] } = given
    if (!/^[\w+=,.@-]{1,64}$/.test(name))
      throw invalid(`invalid role name '${name}': expected 1 to 64 letters, digits or characters from + = , . @ _ -`)
    if (!/^\/(?:[\x21-\x7e]{0,510}\/)?$/.test(path))
      throw invalid(`invalid role path '${path}': expected up to 512 printable ASCII characters that start and end with '/'`)
    const role: Role = {
      name,
      path,
      id: `AROA${Buffer.from(this.#env.random.bytes(8)).toString('hex').toUpperCase()}`,
      description,
      createdMs: this.#env.clock.now(),
      trust: checkPolicy(trust, 'trust'),
      maxSessionS: checkSessionLength(maxSessionS),
      policies: [],
      attached: [],
      tags,
    }
    try {
      await this.#pool.operate(name, (op) => op.create({ exclusive: true }).writeFull(encodeRole(role)))
    } catch (error) {
      if (isCode(error, 'EEXIST')) throw new SepiolaError('EEXIST', `role '${name}' already exists`)
      throw error
    } finally {
      this.#cache.delete(name)
    }
    return role
  }

  async find(name: string): Promise<Role | undefined> {
    try {
      return decodeRole(await this.#pool.read(name))
    } catch (error) {
      if (isCode(error, 'ENOENT', 'EINVAL')) return undefined
      throw error
    }
  }
  /** @throws SepiolaError ENOENT. */
  async info(name: string): Promise<Role> {
    const role = await this.find(name)
    if (!role) throw new SepiolaError('ENOENT', `role '${name}' does not exist`)
    return role
  }
  /** Like `find`, but the result is cached for 5 seconds. */
  brief(name: string): Promise<Role | undefined> {
    return this.#cache.get(name, () => this.find(name))
  }
  /** Lists the roles under a path, sorted by name. */
  async list(pathPrefix = '/'): Promise<Role[]> {
    const names: string[] = []
    for await (const { oid } of this.#pool.list()) names.push(oid)
    const roles = await Promise.all(names.sort().map((name) => this.find(name)))
    return roles.filter((role) => role !== undefined).filter(({ path }) => path.startsWith(pathPrefix))
  }

  /** Updates a role, retrying after concurrent changes. @throws SepiolaError ENOENT, and any error from `change`. */
  async update(name: string, change: (role: Role) => Role): Promise<Role> {
    for (let attempt = 0; attempt < 10; attempt++) {
      await this.info(name)
      const [{ version }, bytes] = await this.#pool.operateRead(name, (op) => op.stat().read())
      const role = change(decodeRole(bytes))
      const record = encodeRole(role)
      try {
        await this.#pool.operate(name, (op) => op.assertVersion(version).writeFull(record), optionsToReplace(record, bytes))
        return role
      } catch (error) {
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
      } finally {
        this.#cache.delete(name)
      }
    }
    throw new SepiolaError('EAGAIN', `cannot update role '${name}': too many concurrent changes; try again`)
  }
  /** @throws SepiolaError ENOENT, or ENOTEMPTY if the role has policies. */
  async remove(name: string): Promise<void> {
    const { policies, attached } = await this.info(name)
    if (policies.length + attached.length > 0)
      throw new SepiolaError('ENOTEMPTY', `cannot remove role '${name}': it still has policies; delete or detach them first`)
    await this.#pool.remove(name)
    this.#cache.delete(name)
  }

  /** Returns a role's permission policies, which are parsed once per record. */
  policiesOf(role: Role): readonly Policy[] {
    const known = this.#policies.get(role) ?? identityPolicies(role, `role ${role.name}`)
    this.#policies.set(role, known)
    return known
  }
  /** Returns a role's trust policy, which is parsed once per record. */
  trustOf(role: Role): Policy {
    const known = this.#trusts.get(role) ?? parseStoredPolicy(role.trust, 'trust', `the trust policy of role ${role.name}`)
    this.#trusts.set(role, known)
    return known
  }
  /** Returns the requester for a role session that the user `uid` created. */
  requesterOf(role: Role, uid: string, session: string): Requester {
    const { name, path, id, tags } = role
    return { uid, admin: false, role: { name, path, id, session }, tags, policies: this.policiesOf(role) }
  }
}

/** Formats a role as radosgw-admin prints it. */
export const roleJson = (role: Role): object => ({
  RoleId: role.id,
  RoleName: role.name,
  Path: role.path,
  Arn: roleArn(role.name, role.path),
  CreateDate: new Date(role.createdMs).toISOString(),
  MaxSessionDuration: role.maxSessionS,
  AssumeRolePolicyDocument: role.trust,
  Description: role.description,
})
