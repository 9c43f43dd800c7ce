// The error type of the gateway's services other than S3.

/** An IAM, STS or SNS error with AWS's error code. */
export class ServiceError extends Error {
  readonly code: string
  readonly status: number
  constructor(code: string, message: string, status = 400) {
    super(message)
    this.code = code
    this.status = status
  }
}
