// Reads a setting of a bucket, and tells "the bucket has none" from a failed request on each kind of server.

import { jsonOrUndefined } from '../../base/mod.ts'
import { parseDocument, rootOf } from './answers.ts'
import type { S3Client } from './client.ts'
import { isRefusal, S3Outage, wrongAnswer } from './errors.ts'
import type { S3Request } from './types.ts'

/** The codes with which servers say that they lack an operation. radosgw sends MethodNotAllowed. */
export const UNSUPPORTED = ['NotImplemented', 'MethodNotAllowed', 'UnsupportedOperation', 'NotSupported', 'XNotImplemented']
/** Google, and AWS for a list of configurations, reject a sub-resource that they do not know as a bad parameter. */
const UNKNOWN_PARAMETER = ['InvalidArgument', 'InvalidRequest']
/** Garage 2.2 answers with an empty 404 if a bucket lacks these settings, exactly as a proxy without a route does. */
const BARE_AT_GARAGE = ['cors', 'lifecycle']

/** Such as NoSuchTagSet or ObjectLockConfigurationNotFoundError. */
const isNotSet = (code: string): boolean =>
  code !== 'NoSuchBucket' && (code.startsWith('NoSuch') || (code.includes('NotFound') && code !== 'NotFound'))
const isEmpty404 = (error: unknown): boolean =>
  error instanceof S3Outage && error.response?.status === 404 && error.response.body.length === 0

export interface SettingRequest extends Pick<S3Request, 'headers' | 'signal'> {
  readonly bucket: string
  /** The sub-resource, such as lifecycle. */
  readonly name: string
  /** The codes that mean that the server lacks this setting. Default: all that any server uses for that. */
  readonly unsupported?: readonly string[] | undefined
}

const isGarage = (client: S3Client, { bucket, signal }: SettingRequest): Promise<boolean> =>
  client.sendOnce({ method: 'GET', bucket, query: { accelerate: '' }, signal }).then(
    () => false,
    (error: unknown) => isRefusal(error) && error.message.includes('NotImplemented: Unimplemented action'),
  )

async function readOnce(client: S3Client, setting: SettingRequest, atGarage = false): Promise<Buffer | undefined> {
  const { name, unsupported = [...UNSUPPORTED, ...UNKNOWN_PARAMETER], ...rest } = setting
  const request = { ...rest, method: 'GET', query: { [name]: '' } } as const
  try {
    const { status, body } = await client.sendOnce(request)
    // Garage answers 204 for a missing website, and SeaweedFS answers a sub-resource that it does not know with a listing.
    if (status === 204 || rootOf(body) === 'ListBucketResult') return undefined
    if (name === 'policy' ? isJson(body) : parseDocument(body) && rootOf(body) !== 'Error') return body
    throw wrongAnswer(client.describe(request), 'returned no complete document')
  } catch (error) {
    if (isRefusal(error) && (isNotSet(error.s3Code) || unsupported.includes(error.s3Code))) return undefined
    if (!(BARE_AT_GARAGE.includes(name) && isEmpty404(error))) throw error
    // The 404 counts only if it comes both before and after a response that is certainly Garage's.
    if (atGarage) return undefined
    if (await isGarage(client, setting)) return readOnce(client, setting, true)
    throw error
  }
}

function isJson(body: Buffer): boolean {
  return typeof jsonOrUndefined(body.toString()) === 'object'
}

/**
 * Returns the complete document of a setting.
 * @returns undefined only if the server says that the bucket lacks the setting, or that it does not support the setting.
 */
export const readSetting = (client: S3Client, setting: SettingRequest): Promise<Buffer | undefined> =>
  client.retry(() => readOnce(client, setting), setting.signal)
