// Reads and checks a setup file (docs/s3/setup-file.md). The result contains the secrets and policies that the file refers to, and is itself
// a valid setup file.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { LineCounter, parseDocument, visit } from 'yaml'
import { parseSize, placeholderWarnings, SepiolaError, textOf, unlessMalformed } from '../../../base/mod.ts'
import { parsePolicy } from '../../access/policies/parse-policy.ts'
import { isBucketName } from '../../common/bucket-names.ts'
import { isObject } from '../../common/json.ts'
import { policyFromMinio } from '../../service/identities/minio-dialect.ts'
import { checkPolicyName } from '../../storage/identities/policy-names.ts'
import { checkName } from '../../storage/identities/records.ts'
import { checkKey } from '../../storage/identities/users.ts'
import { checkUnique, count, FieldError, fail, flag, list, oneOf, optional, type Reader, record, refined, text } from './fields.ts'
import { interpolate } from './interpolation.ts'
import { placeholderInFile, SECRET_FORMS } from './secrets.ts'

const FILE_MAX_BYTES = 4 << 20
const SECRET_MIN = 8

function readText(path: string): string {
  const found = statSync(path)
  if (!found.isFile() || found.size > FILE_MAX_BYTES) fail(`${path} is not a file of at most ${FILE_MAX_BYTES >> 20} MiB`)
  return textOf(readFileSync(path))
}

/** YAML includes JSON. The parser's own messages would quote the file, which holds secrets. */
function readDocument(path: string): unknown {
  const lineCounter = new LineCounter()
  const document = parseDocument(readText(path), { lineCounter, prettyErrors: false, merge: true })
  const [fault] = [...document.errors, ...document.warnings]
  if (fault) fail(`line ${lineCounter.linePos(fault.pos[0]).line} is not valid YAML (${fault.code.toLowerCase().replaceAll('_', ' ')})`)
  const read = unlessMalformed(() => [document.toJS({ maxAliasCount: 10_000 })])
  return read ? read[0] : fail('an alias has no anchor, or there are too many aliases; put a text that begins with * in quotes')
}

/** Returns the texts in a file as they are written, even if the file is invalid. */
export function textsIn(path: string): Set<string> {
  const texts = new Set<string>()
  if (existsSync(path)) visit(parseDocument(readText(path)), { Scalar: (_key, { value }) => void texts.add(String(value)) })
  return texts
}

function writtenSecret(given: unknown): string {
  const { value, written } = interpolate(text(given))
  const form = placeholderInFile(written)
  return form ? fail(`${form} is a placeholder, not a secret; ${SECRET_FORMS}`) : value
}

/** Returns the readers of values that can name other files. */
function referenceReaders(folder: string, warnings: string[]) {
  const path = refined(text, (name) => (name === '' ? fail('the path is empty') : resolve(folder, name)))
  const ofFile = refined(record({ file: path }), ({ file }) => file)
  const ofVariable = refined(record({ env: text }), ({ env }) => process.env[env] || fail(`the variable ${env} is not set`))
  const secret: Reader<string> = (value) => {
    if (isObject(value) && !('env' in value || 'file' in value)) fail(`expected a secret; ${SECRET_FORMS}`)
    const secretKey = !isObject(value) ? writtenSecret(value) : 'env' in value ? ofVariable(value) : readText(ofFile(value)).trim()
    if (!String(value).includes('$$')) warnings.push(...placeholderWarnings({ 'a secret that the setup file refers to': secretKey }))
    if (secretKey.length < SECRET_MIN) fail(`a secret key must have at least ${SECRET_MIN} characters`)
    return checkKey({ accessKey: 'any', secretKey }).secretKey
  }
  const policy: Reader<object> = (value) => {
    const document = isObject(value) && 'file' in value ? readDocument(ofFile(value)) : value
    return isObject(document) ? document : fail('expected a policy with Version and Statement, or {file: PATH}')
  }
  const seed = refined(path, (name) => (statSync(name).isDirectory() ? name : fail(`${name} is not a folder`)))
  return { secret, policy, seed }
}
type References = ReturnType<typeof referenceReaders>

const days = optional(count)
const rule = refined(
  record({ id: optional(text), prefix: optional(text), expireDays: days, noncurrentDays: days, abortUploadDays: days }),
  ({ prefix = '', id, ...ages }) =>
    Object.values(ages).some(Boolean)
      ? { ...ages, prefix, id: id || `setup:${prefix}` }
      : fail('a rule needs expireDays, noncurrentDays or abortUploadDays'),
)

function bucketReader({ policy, seed }: References) {
  const fields = record({
    name: refined(text, (name) => (isBucketName(name) ? name : fail("a bucket name has 3 to 63 characters from a-z, 0-9, '.' and '-'"))),
    versioning: optional(flag),
    objectLock: optional(flag),
    anonymous: optional(oneOf('download', 'upload', 'public')),
    policy: optional(policy),
    quota: optional((value) => count(typeof value === 'string' ? parseSize('a quota', value, 'B', Math.floor) : value)),
    lifecycle: list(rule),
    seed: optional(seed),
  })
  return refined(fields, (bucket) => {
    if (bucket.anonymous && bucket.policy) fail('anonymous sets the bucket policy, so it cannot be used with policy')
    if (bucket.objectLock && bucket.versioning === false) fail('objectLock requires versioning')
    if (bucket.policy) parsePolicy(JSON.stringify(bucket.policy), { kind: 'bucket', bucket: bucket.name }, '')
    checkUnique(
      'lifecycle rule',
      bucket.lifecycle.map(({ id }) => id),
    )
    return bucket
  })
}

function setupReader(references: References) {
  const { secret } = references
  const name = (noun: string): Reader<string> =>
    refined(text, (given) => (noun === 'policy' ? checkPolicyName(given) : checkName(noun, given, 128)))
  const accessKey = refined(text, (key) =>
    /^[\w.+@-]{3,64}$/.test(key) ? key : fail('expected 3 to 64 letters, digits or characters from . _ + @ -'),
  )
  const policy = refined(references.policy, (document) => {
    policyFromMinio(JSON.stringify(document))
    return document
  })
  const policies = list(name('policy'))
  const keys = list(record({ accessKey, secretKey: secret, policy: optional(policy) }))
  return record({
    buckets: list(bucketReader(references)),
    policies: list(record({ name: name('policy'), document: policy })),
    groups: list(record({ name: name('group'), policies })),
    users: list(record({ name: accessKey, secretKey: optional(secret), policies, groups: list(name('group')), keys })),
  })
}

export type Setup = ReturnType<ReturnType<typeof setupReader>>

/** @throws SepiolaError EINVAL. */
export function readSetupFile(path: string, warnings: string[] = []): Setup {
  try {
    const setup = setupReader(referenceReaders(dirname(path), warnings))(readDocument(path) ?? {})
    for (const [kind, entries] of Object.entries(setup))
      checkUnique(
        `entry of ${kind}`,
        entries.map(({ name }) => name),
      )
    checkUnique(
      'access key',
      setup.users.flatMap(({ name, keys }) => [name, ...keys.map(({ accessKey }) => accessKey)]),
    )
    return setup
  } catch (cause) {
    const place = cause instanceof FieldError ? `${cause.place.slice(1)}: ` : ''
    throw new SepiolaError('EINVAL', `cannot use the setup file ${path}: ${place}${(cause as Error).message}`, { cause })
  }
}
