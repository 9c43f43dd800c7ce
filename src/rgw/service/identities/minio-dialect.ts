// Converts a policy that was written for MinIO into an IAM policy with the same effect. Where a statement covers more in MinIO, a second
// statement is added. The result is stored, so policies are evaluated in one way, whichever API created them.
import { duplicateKeys } from '../../access/policies/duplicate-keys.ts'
import { evaluatedActions, knownActions } from '../../access/policies/known-actions.ts'
import { LISTEN_TO_BUCKET, unusedMinioActions } from '../../access/policies/minio-actions.ts'
import { parsePolicy } from '../../access/policies/parse-policy.ts'
import { Pattern } from '../../access/policies/pattern.ts'
import { PolicyError, quote } from '../../access/policies/policy-error.ts'
import { isObject, isShallow } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import { POLICIES_MAX, policySize } from '../../storage/identities/records.ts'

type Json = Readonly<Record<string, unknown>>

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : value === undefined ? [] : [value])
const textsOf = (value: unknown): string[] => listOf(value).filter((one) => typeof one === 'string')
function matchesAny(patterns: readonly string[], actions: readonly string[]): boolean {
  const lower = actions.map((action) => action.toLowerCase())
  return patterns.map((one) => new Pattern(one.toLowerCase())).some((pattern) => lower.some((action) => pattern.matches(action)))
}

const s3Actions = [...evaluatedActions.identity.filter((action) => action.startsWith('s3:')), ...unusedMinioActions]
const bucketActions = [...knownActions.filter((action) => /Bucket|Configuration/.test(action) && !/AllMy/.test(action)), LISTEN_TO_BUCKET]

/** In MinIO, the resource BUCKET/* also matches the bucket itself. */
function withBuckets(statement: Json, name: 'Resource' | 'NotResource'): Json {
  const resources = textsOf(statement[name])
  const buckets = resources.filter((one) => /^arn:aws:s3:::[^/]+\/\*$/.test(one)).map((one) => one.slice(0, -2))
  const missing = buckets.filter((one) => !resources.includes(one))
  const isAboutBuckets = 'NotAction' in statement || matchesAny(textsOf(statement['Action']), bucketActions)
  return missing.length > 0 && isAboutBuckets ? { ...statement, [name]: [...listOf(statement[name]), ...missing] } : statement
}

/** In MinIO, an action also covers the versions of an object. AWS has separate actions for them. */
const versionActions = knownActions
  .filter((action) => /Object(?:Version(?:Tagging|Attributes)?)$|ListBucketVersions/.test(action))
  .map((action) => [action.replace(/Versions?/, ''), action] as const)
function withVersions(statement: Json, name: 'Action' | 'NotAction'): Json {
  const actions = textsOf(statement[name])
  const missing = versionActions.filter(([plain, ofVersion]) => matchesAny(actions, [plain]) && !matchesAny(actions, [ofVersion]))
  return missing.length > 0 ? { ...statement, [name]: [...listOf(statement[name]), ...missing.map(([, action]) => action)] } : statement
}

/** Adds the buckets and the actions on versions that a statement also covers in MinIO. */
export const asWideAsInMinio = (statement: Json): Json => withVersions(withBuckets(statement, 'Resource'), 'Action')

/** MinIO accepts a principal in a user's policy, and repeated statement IDs. Neither has an effect. */
function withoutExtras(statement: Json, earlier: readonly unknown[]): Json {
  const { Principal: principal, Sid: sid } = statement
  const isAnybody = ['"*"', '{"AWS":"*"}', '{"AWS":["*"]}'].includes(JSON.stringify(principal))
  const isRepeated = sid && earlier.some((one) => isObject(one) && one['Sid'] === sid)
  return Object.fromEntries(
    Object.entries(statement).filter(([name]) => !(name === 'Principal' ? isAnybody : name === 'Sid' && isRepeated)),
  )
}

/** The prefix of the Sid of an added statement. */
const ADDED = 'AsInMinio'
const isAdded = (statement: unknown): boolean => isObject(statement) && String(statement['Sid']).startsWith(ADDED)

/** Returns the statement, and a second one if it covers more in MinIO than in IAM. */
function convertStatement(given: unknown, index: number, all: readonly unknown[]): unknown[] {
  if (!isObject(given)) return [given]
  for (const action of textsOf(given['Action'] ?? given['NotAction']))
    if (/^s3:/i.test(action) && !matchesAny([action], s3Actions)) throw new PolicyError(`The action ${quote(action)} does not exist`)
  const statement = withVersions(withBuckets(withoutExtras(given, all.slice(0, index)), 'NotResource'), 'NotAction')
  const wider = asWideAsInMinio(statement)
  return wider === statement ? [statement] : [statement, { ...wider, Sid: `${ADDED}${index + 1}` }]
}

function convert(text: string): string {
  if (policySize(text) > POLICIES_MAX) throw new PolicyError(`The policy has more than ${POLICIES_MAX} characters`)
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch {
    // parsePolicy reports the error.
  }
  if (!isShallow(document)) throw new PolicyError('The policy is nested too deeply')
  if (!isObject(document) || [...duplicateKeys(text)].length > 0) return text
  const statements = listOf(document['Statement'])
  if (statements.some(isAdded)) throw new PolicyError(`A Sid cannot start with ${ADDED}`)
  const renamed = Object.entries(document).map(([name, value]) => [name === 'ID' ? 'Id' : name, value])
  return JSON.stringify({ ...Object.fromEntries(renamed), Statement: statements.flatMap(convertStatement) })
}

/** Returns a valid identity-based policy. @throws ServiceError. */
export function policyFromMinio(text: string): string {
  try {
    const converted = convert(text)
    parsePolicy(converted, { kind: 'identity' }, '')
    return converted
  } catch (error) {
    if (error instanceof PolicyError) throw new ServiceError('XMinioMalformedIAMPolicy', error.message)
    throw error
  }
}

/** Returns a stored policy as MinIO's clients expect it. Added statements are omitted only if the conversion would add them again. */
export function policyForMinio(stored: string): Json {
  const document = JSON.parse(stored) as Json
  const statements = listOf(document['Statement'])
  const own = statements.filter((statement) => !isAdded(statement))
  try {
    if (JSON.stringify(own.flatMap(convertStatement)) === JSON.stringify(statements)) return { ...document, Statement: own }
  } catch (error) {
    if (!(error instanceof PolicyError)) throw error
  }
  return { ...document, Statement: statements }
}

/** Returns one document with the statements of all the given stored policies. */
export const mergedPolicy = (documents: readonly string[]): Json => ({
  Version: '2012-10-17',
  Statement: documents.flatMap((text) => policyForMinio(text)['Statement']),
})
