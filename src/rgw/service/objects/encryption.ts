// Server-side encryption with a customer key (SSE-C), the gateway's key (AES256) or a named key (aws:kms). The request headers or the
// bucket's default select the mode.

import { createHash } from 'node:crypto'
import type { pb } from '../../../../proto/mod.ts'
import { jsonOrUndefined } from '../../../base/mod.ts'
import { bucketArn } from '../../access/accounts.ts'
import { isMissingData, S3Error } from '../../common/errors.ts'
import { isHeaderText } from '../../common/header-text.ts'
import { parseTrustedXml, type XmlElement } from '../../http/xml/mod.ts'
import type { OpenedObject } from '../../storage/buckets/heads.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { ObjectCrypt } from '../../storage/buckets/objects/key-stream.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'
import { DEFAULT_KEY_ID } from '../../storage/keys/master-keys.ts'
import type { S3Call } from '../calls/call.ts'

const HEADER = 'x-amz-server-side-encryption'
const CUSTOMER = `${HEADER}-customer-`
export const COPY_SOURCE = `x-amz-copy-source-server-side-encryption-customer-`
const MODES = ['AES256', 'aws:kms'] as const
type Mode = (typeof MODES)[number]

type Crypt = pb.RgwCrypt.$Properties | null | undefined

const invalid = (message: string, name: string): S3Error => new S3Error('InvalidArgument', message, { ArgumentName: name })

/** Precomputed, because every GET and PUT looks up these headers. */
const keyHeaders = new Map([CUSTOMER, COPY_SOURCE].map((prefix) => [prefix, ['algorithm', 'key', 'key-md5'].map((name) => prefix + name)]))
const [KEY_ID, CONTEXT] = [`${HEADER}-aws-kms-key-id`, `${HEADER}-context`]

/** Returns the SSE-C key in the request, if any. @throws S3Error InvalidArgument. */
function customerKey(headers: ReadonlyMap<string, string>, prefix: string): { key: Uint8Array; md5: string } | undefined {
  const [algorithm, text, md5] = keyHeaders.get(prefix)?.map((name) => headers.get(name)) ?? []
  if (algorithm === undefined && text === undefined && md5 === undefined) return undefined
  const requests = 'Requests specifying Server Side Encryption with Customer provided keys must provide'
  if (algorithm === undefined) throw invalid(`${requests} a valid encryption algorithm.`, `${prefix}algorithm`)
  if (algorithm !== 'AES256') throw new S3Error('InvalidEncryptionAlgorithmError')
  if (text === undefined) throw invalid(`${requests} an appropriate secret key.`, `${prefix}key`)
  if (md5 === undefined) throw invalid(`${requests} the client calculated MD5 of the secret key.`, `${prefix}key-MD5`)
  const key = Buffer.from(text, 'base64')
  if (key.byteLength !== 32) throw invalid('The secret key was invalid for the specified algorithm.', `${prefix}key`)
  if (createHash('md5').update(key).digest('base64') !== md5) {
    throw invalid('The calculated MD5 hash of the key did not match the hash that was provided.', `${prefix}key-MD5`)
  }
  return { key, md5 }
}

interface DefaultEncryption {
  readonly mode: Mode
  readonly keyId: string
  readonly bucketKey: boolean
  readonly blocked: readonly string[]
}

/** @throws S3Error MalformedXML. */
export function defaultEncryptionOf(document: XmlElement): DefaultEncryption {
  const rule = document.must('Rule')
  const given = rule.one('ApplyServerSideEncryptionByDefault')
  const mode = MODES.find((one) => one === (given?.must('SSEAlgorithm').text.trim() ?? 'AES256'))
  const keyId = given?.one('KMSMasterKeyID')?.text.trim() ?? ''
  if (!mode) throw new S3Error('MalformedXML')
  if (mode === 'AES256' && keyId !== '') {
    throw new S3Error('InvalidArgument', 'a KMSMasterKeyID is not applicable if the default sse algorithm is not aws:kms')
  }
  const blocked = rule.one('BlockedEncryptionTypes')?.all('EncryptionType') ?? []
  return {
    mode,
    keyId,
    bucketKey: rule.one('BucketKeyEnabled')?.text.trim().toLowerCase() === 'true',
    blocked: blocked.map(({ text }) => text.trim()),
  }
}

export const DEFAULT_ENCRYPTION = { name: 'encryption', root: 'ServerSideEncryptionConfiguration' }
const defaultFor = parsedSetting(DEFAULT_ENCRYPTION.name, (document) =>
  defaultEncryptionOf(parseTrustedXml(document, DEFAULT_ENCRYPTION.root)),
)

/** Returns the encryption context, which is a Base64-encoded JSON object. */
function contextOf(headers: ReadonlyMap<string, string>): string {
  const text = headers.get(CONTEXT)
  if (text === undefined) return ''
  const context = jsonOrUndefined(Buffer.from(text, 'base64').toString('utf8'))
  if (typeof context === 'object' && context !== null && !Array.isArray(context)) return text
  throw invalid('The encryption context must be a Base64-encoded JSON object.', `${HEADER}-context`)
}

/** Verifies an SSE-C key if the request has one, for operations that do not require the key. @throws S3Error. */
export async function checkGivenKey(call: Pick<S3Call, 'headers' | 'keys'>, crypt: Crypt): Promise<void> {
  if (customerKey(call.headers, CUSTOMER)) await objectKey(call, crypt)
}

/** Returns the encryption of a new object, or undefined if it is not encrypted. @throws S3Error. */
export async function newCrypt({ headers, keys }: Pick<S3Call, 'headers' | 'keys'>, bucket: Bucket): Promise<ObjectCrypt | undefined> {
  const own = customerKey(headers, CUSTOMER)
  const standard = defaultFor(bucket)
  if (own) {
    checkCustomerKeyAllowed(headers, standard)
    return { key: own.key, record: { mode: 'SSE-C', keyMd5: own.md5 } }
  }
  const mode = requestedMode(headers) ?? standard?.mode
  if (!mode) return undefined
  const { keyId, context, bucketKey } = mode === 'aws:kms' ? kmsSettings(headers, standard) : { keyId: '', context: '', bucketKey: false }
  const { key, ...sealed } = await keys.create(keyId, context)
  return { key, record: { mode, keyId, ...sealed, context, bucketKey } }
}

/**
 * Checks that data which has been stored under an earlier record of the bucket is encrypted as the bucket now demands. The data cannot be
 * encrypted afterwards, so the error is one after which clients repeat a request. @throws S3Error SlowDown, AccessDenied.
 */
export function checkCryptCurrent({ headers }: Pick<S3Call, 'headers'>, bucket: Bucket, crypt: ObjectCrypt | undefined): void {
  const standard = defaultFor(bucket)
  if (crypt?.record.mode === 'SSE-C') {
    checkCustomerKeyAllowed(headers, standard)
    return
  }
  const mode = requestedMode(headers) ?? standard?.mode
  const keyId = mode === 'aws:kms' ? kmsSettings(headers, standard).keyId : ''
  if (!mode || (crypt?.record.mode === mode && crypt.record.keyId === keyId)) return
  throw new S3Error('SlowDown', "The bucket's default encryption changed during the upload, so nothing was stored. Send the object again.")
}

function checkCustomerKeyAllowed(headers: ReadonlyMap<string, string>, standard: DefaultEncryption | undefined): void {
  if (headers.has(HEADER))
    throw invalid('Server Side Encryption with Customer provided key is incompatible with the encryption method specified', HEADER)
  if (standard?.blocked.includes('SSE-C'))
    throw new S3Error('AccessDenied', 'This bucket blocks uploads that use server-side encryption with customer-provided keys (SSE-C).')
}

const needsKms = (header: string): S3Error => invalid(`The ${header} header requires ${HEADER}: aws:kms.`, HEADER)

/** Returns the mode that the request names, if any. @throws S3Error if its other headers do not fit that mode. */
function requestedMode(headers: ReadonlyMap<string, string>): Mode | undefined {
  const asked = headers.get(HEADER)
  const keyId = headers.get(KEY_ID)
  if (keyId !== undefined && !isHeaderText(keyId)) throw invalid('A KMS key ID must consist of printable ASCII characters.', KEY_ID)
  if (asked === 'aws:kms') return asked
  if (asked === undefined && keyId !== undefined) throw needsKms(KEY_ID)
  if (headers.has(CONTEXT)) throw needsKms(CONTEXT)
  if (asked === undefined) return undefined
  if (asked !== 'AES256') throw invalid('The encryption method specified is not supported', HEADER)
  if (keyId !== undefined) throw needsKms(KEY_ID)
  return asked
}

/** The bucket's defaults also apply if the request names the mode but no key. */
function kmsSettings(headers: ReadonlyMap<string, string>, standard: DefaultEncryption | undefined) {
  const bucketKey = headers.get(`${HEADER}-bucket-key-enabled`)
  return {
    keyId: headers.get(KEY_ID) || standard?.keyId || DEFAULT_KEY_ID,
    context: contextOf(headers),
    bucketKey: bucketKey === undefined ? standard?.bucketKey === true : bucketKey.toLowerCase() === 'true',
  }
}

/**
 * Returns an object's key, or undefined if it is not encrypted. @param prefix the prefix of the SSE-C headers. @throws S3Error
 * InvalidRequest.
 */
export async function objectKey(call: Pick<S3Call, 'headers' | 'keys'>, crypt: Crypt, prefix = CUSTOMER): Promise<Uint8Array | undefined> {
  const own = customerKey(call.headers, prefix)
  if (crypt?.mode !== 'SSE-C') {
    if (own) throw new S3Error('InvalidRequest', 'The encryption parameters are not applicable to this object.')
    return crypt
      ? call.keys.open(
          { sealed: crypt.sealed ?? new Uint8Array(0), master: crypt.master ?? '', vault: crypt.vault ?? false },
          crypt.context ?? '',
        )
      : undefined
  }
  if (!own) {
    const text =
      'The object was stored using a form of Server Side Encryption. The correct parameters must be provided to retrieve the object.'
    throw new S3Error('InvalidRequest', text)
  }
  if (own.md5 !== crypt.keyMd5)
    throw new S3Error('InvalidRequest', 'The provided encryption parameters did not match the ones used originally.')
  return own.key
}

/** Like `objectKey`, for an object that has been opened. A missing master key is reported as the loss of that object. */
export function storedKey(
  call: Pick<S3Call, 'headers' | 'keys' | 'store'>,
  bucket: Bucket,
  { head, key }: OpenedObject,
  prefix = CUSTOMER,
): Promise<Uint8Array | undefined> {
  const opening = objectKey(call, head.crypt, prefix)
  if (!head.crypt) return opening
  return opening.catch((error: unknown) => {
    if (isMissingData(error)) call.store.context.onMissingData?.(bucket.name, key)
    throw error
  })
}

/** Earlier releases stored key ids that no header can hold. Responses percent-encode the offending characters. */
const keyIdHeader = (id: string): string => (isHeaderText(id) ? id : id.toWellFormed().replace(/[^ -~]+/g, encodeURIComponent))

/** The response to a write repeats its encryption context. As in AWS, it also names the object, or the bucket if a bucket key is used. */
export function writtenCryptHeaders(crypt: Crypt, { bucket, key }: Pick<S3Call, 'bucket' | 'key'>): Record<string, string> {
  if (!crypt?.context) return cryptHeaders(crypt)
  const given = JSON.parse(Buffer.from(crypt.context, 'base64').toString('utf8')) as object
  const context = { 'aws:s3:arn': bucketArn(bucket, crypt.bucketKey ? '' : key), ...given }
  return { ...cryptHeaders(crypt), [CONTEXT]: Buffer.from(JSON.stringify(context)).toString('base64') }
}

/** Returns the response headers that describe an object's encryption. */
export function cryptHeaders(crypt: Crypt): Record<string, string> {
  if (!crypt) return {}
  if (crypt.mode === 'SSE-C') return { [`${CUSTOMER}algorithm`]: 'AES256', [`${CUSTOMER}key-MD5`]: crypt.keyMd5 ?? '' }
  return {
    [HEADER]: crypt.mode ?? '',
    ...(crypt.mode === 'aws:kms' ? { [`${HEADER}-aws-kms-key-id`]: keyIdHeader(crypt.keyId ?? '') } : {}),
    ...(crypt.bucketKey ? { [`${HEADER}-bucket-key-enabled`]: 'true' } : {}),
  }
}
