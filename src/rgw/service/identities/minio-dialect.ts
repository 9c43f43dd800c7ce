// Converts between the policies that MinIO's clients send and expect, and their stored form (access/policies/minio-statements.ts).

import { jsonOrUndefined } from '../../../base/mod.ts'
import { duplicateKeys } from '../../access/policies/duplicate-keys.ts'
import { evaluatedActions } from '../../access/policies/known-actions.ts'
import { unusedMinioActions } from '../../access/policies/minio-actions.ts'
import {
  dialectsOf,
  hasTwinSid,
  type Json,
  listOf,
  marked,
  matchesAny,
  storedStatements,
  TWIN,
  textsOf,
  unmarked,
  withVersions,
} from '../../access/policies/minio-statements.ts'
import { parsePolicy } from '../../access/policies/parse-policy.ts'
import { PolicyError, quote } from '../../access/policies/policy-error.ts'
import { isObject, isShallow } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import { POLICIES_MAX, policySize } from '../../storage/identities/records.ts'

const s3Actions = [...evaluatedActions.identity.filter((action) => action.startsWith('s3:')), ...unusedMinioActions]

/** MinIO accepts a principal in a user's policy. It has no effect. */
function withoutPrincipal(statement: Json): Json {
  const { Principal: principal, ...rest } = statement
  return ['"*"', '{"AWS":"*"}', '{"AWS":["*"]}'].includes(JSON.stringify(principal)) ? rest : statement
}

/** MinIO writes an empty Resource beside NotResource, and an empty Action beside NotAction. */
function withoutEmptyLists(statement: Json): Json {
  const isFiller = ([name, value]: [string, unknown]): boolean => `Not${name}` in statement && listOf(value ?? []).length === 0
  const fields = Object.entries(statement)
  return fields.some(isFiller) ? Object.fromEntries(fields.filter((field) => !isFiller(field))) : statement
}

function convertStatement(given: unknown, index: number): unknown[] {
  if (!isObject(given)) return [given]
  const statement = withoutEmptyLists(withoutPrincipal(given))
  for (const action of textsOf(statement['Action'] ?? statement['NotAction']))
    if (/^s3:/i.test(action) && !matchesAny([action], s3Actions)) throw new PolicyError(`The action ${quote(action)} does not exist`)
  return storedStatements(statement, index)
}

function convert(text: string): string {
  if (policySize(text) > POLICIES_MAX) throw new PolicyError(`The policy has more than ${POLICIES_MAX} characters`)
  // parsePolicy reports a text that is not JSON.
  const document = jsonOrUndefined(text)
  if (!isShallow(document)) throw new PolicyError('The policy is nested too deeply')
  if (!isObject(document) || [...duplicateKeys(text)].length > 0) return text
  const statements = listOf(document['Statement'])
  if (statements.some(hasTwinSid)) throw new PolicyError(`A Sid cannot start with ${TWIN}`)
  const renamed = Object.entries(document).map(([name, value]) => [name === 'ID' ? 'Id' : name, value])
  return JSON.stringify({ ...Object.fromEntries(renamed), Statement: statements.flatMap(convertStatement) })
}

/** Returns a valid identity-based policy. @param code of the error for an invalid policy. @throws ServiceError. */
export function policyFromMinio(
  text: string,
  code: 'XMinioMalformedIAMPolicy' | 'MalformedPolicyDocument' = 'XMinioMalformedIAMPolicy',
): string {
  try {
    const converted = convert(text)
    parsePolicy(converted, { kind: 'identity' }, '')
    return converted
  } catch (error) {
    if (error instanceof PolicyError) throw new ServiceError(code, error.message)
    throw error
  }
}

/** A bucket policy cannot name the actions of MinIO that no request needs. @returns nothing if the statement has no others. */
function withoutUnusedActions(statement: Json): Json[] {
  const actions = listOf(statement['Action'])
  const used = actions.filter((action) => !unusedMinioActions.includes(action as string))
  return used.length === actions.length ? [statement] : used.length > 0 ? [{ ...statement, Action: used }] : []
}

/**
 * Returns a bucket policy of MinIO for another server. Each Deny also names the actions on versions, which it covers in MinIO.
 * @param isForGateway whether that server is this gateway, which can keep the policy's whole meaning.
 */
export function bucketPolicyFromMinio(text: string, isForGateway: boolean): string {
  const policy = JSON.parse(text) as Json
  const statements = listOf(policy['Statement'])
  const Statement = statements.flatMap((one, index) => {
    if (!isObject(one)) return [one]
    const plain = withoutEmptyLists(one)
    const wide = plain['Effect'] === 'Deny' ? withVersions(plain, 'Action') : plain
    return isForGateway ? withoutUnusedActions(marked(wide, index)) : [wide]
  })
  return JSON.stringify(Statement) === JSON.stringify(statements) ? text : JSON.stringify({ ...policy, Statement })
}

/** Returns a stored policy as MinIO's clients expect it. */
export function policyForMinio(stored: string): Json {
  const document = JSON.parse(stored) as Json
  const statements = listOf(document['Statement'])
  const dialects = dialectsOf(statements)
  return { ...document, Statement: statements.filter((_, n) => dialects[n] !== 'twin').map(unmarked) }
}

/** Returns one document with the statements of all the given stored policies. */
export const mergedPolicy = (documents: readonly string[]): Json => ({
  Version: '2012-10-17',
  Statement: documents.flatMap((text) => policyForMinio(text)['Statement']),
})
