// Tells the refusal of one version from a condition of the whole target. A refusal makes the version FAILED. Any other error makes it wait.

import { sleep } from '../../../env/mod.ts'
import { isRefusal } from '../../../s3/client/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'

/** The S3 errors that can be about a version's key, data, metadata or lock. */
const ABOUT_VERSION = new Set(
  (
    'AccessDenied BadRequest EntityTooLarge EntityTooSmall InvalidArgument InvalidEncryptionAlgorithmError InvalidObjectName ' +
    'InvalidObjectState InvalidRedirectLocation InvalidRequest InvalidRetentionPeriod InvalidStorageClass InvalidTag InvalidURI ' +
    'KeyTooLong KeyTooLongError KMS.DisabledException KMS.NotFoundException MalformedXML MetadataTooLarge MethodNotAllowed ' +
    'NotImplemented ObjectLocked RequestHeaderSectionTooLarge UnsupportedArgument XMinioInvalidObjectName XMinioInvalidResourceName ' +
    'XMinioObjectExistsAsDirectory XMinioParentIsObject'
  ).split(' '),
)

/** An error that another attempt cannot cure. */
export class Refusal extends Error {}

/** Returns the S3 error that a remote or a local destination has named, or ''. */
const codeOf = (error: unknown): string => (isRefusal(error) ? error.s3Code : error instanceof S3Error ? error.code : '')

export const isMissing = (error: unknown): boolean => ['NoSuchKey', 'NoSuchVersion'].includes(codeOf(error))
export const mayBeRefusal = (error: unknown): boolean => ABOUT_VERSION.has(codeOf(error))

/** A rejection handler for a step that replication can do without, if the target's key lacks the permission for it. */
export function unlessRefused(error: unknown): undefined {
  if (!(error instanceof Refusal || mayBeRefusal(error))) throw error
}

/**
 * Runs an action that is safe to repeat. An S3 error counts as a refusal only if it comes twice, and the destination bucket is in order
 * between the attempts: a key that has lost all permissions gets AccessDenied too.
 * @param checkBucket throws unless the destination bucket is in order.
 * @throws any error that is no refusal.
 */
export async function orRefusal<T>(
  { env, limits }: StoreContext,
  checkBucket: () => Promise<void>,
  action: () => Promise<T>,
): Promise<T | Refusal> {
  for (let isRepeated = false; ; isRepeated = true) {
    try {
      return await action()
    } catch (error) {
      if (error instanceof Refusal) return error
      if (!mayBeRefusal(error)) throw error
      if (isRepeated) return new Refusal((error as Error).message)
    }
    await sleep(env.timers, limits.replicationRetryMs)
    await checkBucket()
  }
}
