// Errors of admin commands that have a name of their own in radosgw's Admin Operations API.
import { type ErrorCode, SepiolaError } from '../../../base/mod.ts'

/** Each name has the error code for the command line, and the HTTP status. */
const reasons = {
  AccountAlreadyExists: ['EEXIST', 409],
  BucketAlreadyExists: ['ENOTEMPTY', 409],
  EmailExists: ['EEXIST', 409],
  InvalidAccessKeyId: ['ENOENT', 403],
  InvalidCapability: ['EINVAL', 400],
  InvalidKeyType: ['EINVAL', 400],
  InvalidSecretKey: ['EINVAL', 400],
  KeyExists: ['EEXIST', 409],
  NoSuchSubUser: ['ENOENT', 404],
  NoSuchUser: ['ENOENT', 404],
  SubuserExists: ['EEXIST', 409],
} as const satisfies Record<string, readonly [ErrorCode, number]>

export class AdminError extends SepiolaError {
  readonly reason: keyof typeof reasons
  readonly status: number
  constructor(reason: keyof typeof reasons, message: string) {
    super(reasons[reason][0], message)
    this.reason = reason
    this.status = reasons[reason][1]
  }
}

/** Gives the name `reason` to an unnamed error of `work` that has the same error code. */
export async function named<T>(reason: keyof typeof reasons, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    const matches = error instanceof SepiolaError && !(error instanceof AdminError) && error.code === reasons[reason][0]
    throw matches ? new AdminError(reason, error.message) : error
  }
}
