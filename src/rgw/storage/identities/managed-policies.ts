// Customer-managed policies, which have versions and are attached to users, groups and roles by ARN.
//
// As in MinIO, names are case-sensitive. The table's keys are not, so a policy whose name differs from an older one's only in case has a
// digest as its key.

import { hash } from 'node:crypto'
import { pb } from '../../../../proto/mod.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'
import { arnAccount, type Membership, scopeOf } from '../../access/accounts.ts'
import { managedPolicy } from '../../access/policies/built-in.ts'
import { OF_FORMAT_5 } from '../../common/format-gate.ts'
import type { Pools } from '../../common/rados.ts'
import type { Threads } from '../../common/threads/mod.ts'
import { decodeRecord, encodeRecord } from '../buckets/layout.ts'
import type { Accounts } from './accounts.ts'
import { documentFeatures } from './format-3.ts'
import { checkPolicyName, isIamPolicyName, nameInArn, policyName } from './policy-names.ts'
import { checkPath, checkPolicy, invalid, membershipOf, type NameValue, namedOf, newEntityId } from './records.ts'
import { Table, type TableFormat } from './table.ts'

export interface PolicyVersion {
  /** v1, v2 and so on. */
  readonly id: string
  readonly document: string
  readonly createdMs: number
}
export interface ManagedPolicy extends Membership {
  readonly name: string
  readonly id: string
  readonly path: string
  readonly description: string
  readonly createdMs: number
  readonly tags: readonly NameValue[]
  /** Oldest first. */
  readonly versions: readonly PolicyVersion[]
  /** The ID of the version that applies. */
  readonly defaultVersion: string
  /** The number in the newest version ID that was ever assigned. */
  readonly lastVersion: number
  /** Set if the table's key for the name was taken by a policy whose name differs only in case. */
  readonly isNamesake?: boolean | undefined
}
export type NewPolicy = Membership &
  Pick<ManagedPolicy, 'name'> & { readonly document: string } & Partial<Pick<ManagedPolicy, 'path' | 'description' | 'tags'>> & {
    /** As in IAM, refuses a name that differs from another only in case. */
    readonly ignoresCase?: boolean
  }

export const policyArn = (policy: Membership & Pick<ManagedPolicy, 'name' | 'path'>): string =>
  `arn:aws:iam::${arnAccount(policy)}:policy${policy.path}${nameInArn(policy.name)}`
/** Returns the document of the version that applies. */
export const defaultDocument = ({ versions, defaultVersion }: ManagedPolicy): string =>
  versions.find(({ id }) => id === defaultVersion)?.document ?? ''

/** No name begins with a space. */
const namesakeKey = (name: string): string => ` ${hash('sha256', name)}`
const keyOf = ({ name, isNamesake }: ManagedPolicy): string => (isNamesake ? namesakeKey(name) : name)

const format: TableFormat<ManagedPolicy> = {
  table: 'policies',
  noun: 'policy',
  nameOf: keyOf,
  encode: (policy) => encodeRecord(pb.RgwManagedPolicy, { ...policy, tags: [...policy.tags], versions: [...policy.versions] }),
  decode(bytes) {
    const record = decodeRecord(pb.RgwManagedPolicy, bytes, 'a managed policy')
    const { name, id, path, description, createdMs, defaultVersion, lastVersion } = record
    const versions = record.versions.map((one) => ({ id: one.id ?? '', document: one.document ?? '', createdMs: one.createdMs ?? 0 }))
    const identity = { name, id, path, description, createdMs, ...membershipOf(record) }
    return {
      ...identity,
      defaultVersion,
      lastVersion,
      versions,
      tags: namedOf(record.tags),
      ...(record.isNamesake && { isNamesake: true }),
    }
  },
}

const featuresOf = ({ name, isNamesake, versions }: ManagedPolicy): unknown[] => [
  ...documentFeatures(versions.map(({ document }) => document)),
  (isNamesake || !isIamPolicyName(name)) && OF_FORMAT_5.policyName,
]

export class ManagedPolicies {
  readonly #env: Pick<Env, 'clock' | 'random'>
  readonly #accounts: Accounts
  readonly #gate: Pools['format']
  readonly #table: Table<ManagedPolicy>

  constructor(
    env: Pick<Env, 'clock' | 'random'>,
    pools: Pick<Pools, 'iam' | 'format'>,
    threads: Threads,
    accounts: Accounts,
    onChange: () => void,
  ) {
    this.#gate = pools.format
    this.#env = env
    this.#accounts = accounts
    this.#table = new Table(threads, pools.iam, format, onChange)
  }

  /** @throws SepiolaError EEXIST, EINVAL, EDQUOT. */
  async create(given: NewPolicy): Promise<ManagedPolicy> {
    const { description = '', tags = [] } = given
    const createdMs = this.#env.clock.now()
    const scope = scopeOf(given)
    const holder = given.ignoresCase ? undefined : await this.#table.find(scope, given.name)
    const policy: ManagedPolicy = {
      name: checkPolicyName(given.name),
      id: newEntityId(this.#env.random, 'ANPA'),
      path: checkPath('policy', given.path ?? '/'),
      description,
      createdMs,
      tags,
      versions: [{ id: 'v1', document: checkPolicy(given.document, 'identity'), createdMs }],
      defaultVersion: 'v1',
      lastVersion: 1,
      ...(holder && holder.name !== given.name && { isNamesake: true }),
      ...membershipOf(given),
    }
    await this.#gate.require('a customer managed policy')
    await this.#gate.admit(featuresOf, policy)
    return this.#table.create(scope, policy, await this.#accounts.limit(scope, 'maxPolicies'), async () => {
      if (await this.find(scope, policy.name)) throw new SepiolaError('EEXIST', `policy '${policy.name}' already exists`)
    })
  }
  async find(scope: string, name: string): Promise<ManagedPolicy | undefined> {
    const policy = await this.#table.find(scope, name)
    return policy?.name === name ? policy : this.#table.find(scope, namesakeKey(name))
  }
  /** @throws SepiolaError ENOENT. */
  async info(scope: string, name: string): Promise<ManagedPolicy> {
    const policy = await this.find(scope, name)
    if (!policy) throw new SepiolaError('ENOENT', `policy '${name}' does not exist`)
    return policy
  }
  /** Finds a customer-managed policy of the namespace by its exact ARN. */
  async byArn(scope: string, arn: string): Promise<ManagedPolicy | undefined> {
    const policy = await this.find(scope, policyName(arn))
    return policy && policyArn(policy) === arn ? policy : undefined
  }
  /** Returns the document of a built-in policy, or of a customer-managed policy of the namespace. */
  async documentOf(scope: string, arn: string): Promise<string | undefined> {
    const builtIn = managedPolicy(arn)
    if (builtIn !== undefined) return builtIn
    const policy = await this.byArn(scope, arn)
    return policy && defaultDocument(policy)
  }
  list(scope: string): Promise<ManagedPolicy[]> {
    return this.#table.list(scope)
  }
  /** The ARN cannot change, and new versions are validated. @throws SepiolaError ENOENT, EINVAL, and any error from `change`. */
  async update(scope: string, name: string, change: (policy: ManagedPolicy) => ManagedPolicy): Promise<ManagedPolicy> {
    return this.#table.update(scope, keyOf(await this.info(scope, name)), async (before) => {
      const policy = change(before)
      if (policyArn(policy) !== policyArn(before)) throw invalid("a policy's name and path cannot be changed")
      if (defaultDocument(policy) === '') throw invalid(`policy '${name}' has no version '${policy.defaultVersion}'`)
      for (const version of policy.versions) if (!before.versions.includes(version)) checkPolicy(version.document, 'identity')
      await this.#gate.admit(featuresOf, policy, before)
      return policy
    })
  }
  /** @throws SepiolaError ENOENT, and any error from `check`. */
  async remove(scope: string, name: string, check?: (policy: ManagedPolicy) => void | Promise<void>): Promise<void> {
    return this.#table.remove(scope, keyOf(await this.info(scope, name)), check)
  }
}

export const VERSIONS_MAX = 5

/** Drops the oldest version if the policy has as many as IAM allows. */
export function withDocument(policy: ManagedPolicy, document: string, createdMs: number): ManagedPolicy {
  if (defaultDocument(policy) === document) return policy
  const lastVersion = policy.lastVersion + 1
  const version = { id: `v${lastVersion}`, document, createdMs }
  return { ...policy, lastVersion, defaultVersion: version.id, versions: [...policy.versions, version].slice(-VERSIONS_MAX) }
}
