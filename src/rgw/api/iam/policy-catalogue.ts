// The managed policies that a caller can see: the built-in policies, and the customer-managed policies of the caller's namespace.

import { sha256Hex } from '../../../s3/signature.ts'
import { builtInPolicies } from '../../access/policies/built-in.ts'
import { ServiceError } from '../../common/service-error.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { type ManagedPolicy, policyArn } from '../../storage/identities/managed-policies.ts'
import { nameInArn, policyName } from '../../storage/identities/policy-names.ts'
import type { ServiceCall } from './call.ts'
import { type EntityType, identityTarget, inReach, membershipIn, scopeIn } from './entities.ts'

export interface CataloguePolicy extends ManagedPolicy {
  readonly arn: string
  readonly isBuiltIn: boolean
}

/** The date that built-in policies report, which is the day of the current policy language. */
const BUILT_IN_MS = Date.UTC(2012, 9, 17)

/** Splits the resource of a policy's ARN. */
export function pathAndName(arn: string): { readonly path: string; readonly name: string } {
  return { path: arn.slice(arn.indexOf('/'), arn.lastIndexOf('/') + 1), name: policyName(arn) }
}

function builtIn(arn: string, document: string): CataloguePolicy {
  const versions = [{ id: 'v1', document, createdMs: BUILT_IN_MS }]
  const id = `ANPA${sha256Hex(Buffer.from(arn)).slice(0, 16).toUpperCase()}`
  const identity = { arn, ...pathAndName(arn), id, description: '', createdMs: BUILT_IN_MS, tags: [] }
  return { ...identity, versions, defaultVersion: 'v1', lastVersion: 1, isBuiltIn: true }
}
export const customerManaged = (policy: ManagedPolicy): CataloguePolicy => ({ ...policy, arn: policyArn(policy), isBuiltIn: false })

export const listPolicies = async (call: ServiceCall): Promise<CataloguePolicy[]> => [
  ...[...builtInPolicies].map(([arn, document]) => builtIn(arn, document)),
  ...(await call.store.policies.list(scopeIn(call))).map(customerManaged),
]

/** Only the exact ARN finds a policy, so that no other spelling can evade a condition on iam:PolicyARN. @throws ServiceError InvalidInput. */
async function findPolicy(call: ServiceCall, arn: string): Promise<CataloguePolicy | undefined> {
  const document = builtInPolicies.get(arn)
  if (document !== undefined) return builtIn(arn, document)
  if (!/^arn:[\w-]+:iam::\w*:policy\/./.test(arn)) throw new ServiceError('InvalidInput', `ARN ${arn} is not valid.`)
  const policy = await call.store.policies.byArn(scopeIn(call), arn)
  return policy && customerManaged(policy)
}
/** A policy of another account cannot be attached, because its owner could then no longer change it. @throws ServiceError NoSuchEntity. */
export async function readPolicy(call: ServiceCall, arn: string): Promise<CataloguePolicy> {
  const policy = await findPolicy(call, arn)
  if (!policy || inReach(call, [policy]).length === 0)
    throw new ServiceError('NoSuchEntity', `Policy ${arn} does not exist or is not attachable.`, 404)
  return policy
}
/** Returns the customer-managed policy that the call names. @throws ServiceError NoSuchEntity, AccessDenied. */
export async function ownPolicy(call: ServiceCall): Promise<CataloguePolicy> {
  const policy = await POLICY.read(call)
  if (policy.isBuiltIn)
    throw new ServiceError('AccessDenied', `The built-in policy ${policy.arn} cannot be changed. Create a policy of your own.`, 403)
  return policy
}
/** Returns the ARN of the policy in the parameter PermissionsBoundary, if it is given. @throws ServiceError NoSuchEntity. */
export async function boundaryIn(call: ServiceCall): Promise<string | undefined> {
  const arn = call.input.text('PermissionsBoundary')
  return arn && (await readPolicy(call, arn)).arn
}

type PolicyChange = Pick<ManagedPolicy, 'tags' | 'versions' | 'defaultVersion' | 'lastVersion'>
export const POLICY: EntityType<PolicyChange, CataloguePolicy> = {
  type: 'Policy',
  parameter: 'PolicyArn',
  async target(call) {
    const arn = call.input.required('PolicyArn')
    const policy = await findPolicy(call, arn)
    const entity = policy ?? { ...pathAndName(arn), ...membershipIn(call) }
    return policy?.isBuiltIn ? { arn } : identityTarget(POLICY, { ...entity, name: nameInArn(entity.name) })
  },
  read: (call) => readPolicy(call, call.input.required('PolicyArn')),
  async update(call, change) {
    await asCaller(call).updatePolicy(await ownPolicy(call), (policy) => ({ ...policy, ...change(customerManaged(policy)) }))
  },
}
