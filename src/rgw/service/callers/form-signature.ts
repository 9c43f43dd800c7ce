// The signature of a browser-based POST upload: Signature Version 4 or 2 over the form's policy document.
import { createHmac } from 'node:crypto'
import { parseAmzDate, type Scope, sign } from '../../../s3/signature.ts'
import { equalSignatures, parseCredential, type SigningKeys } from '../../access/signatures/version-4.ts'
import { S3Error } from '../../common/errors.ts'

export interface FormClaim {
  readonly accessKey: string
  /** Set for Signature Version 4 only. */
  readonly amzDate?: string
  readonly scope?: Scope
  /** @throws S3Error SignatureDoesNotMatch. */
  verify(secret: string, keys: SigningKeys): void
}

const missing = (name: string): S3Error =>
  new S3Error(
    'InvalidArgument',
    `Bucket POST must contain a field named '${name}'.  If it is specified, please check the order of the fields.`,
    {
      ArgumentName: name,
      ArgumentValue: '',
    },
  )

/** Returns the signature in a form's fields, or undefined for an unsigned form. @throws S3Error if a signature field is missing. */
export function formClaim(fields: ReadonlyMap<string, string>): FormClaim | undefined {
  const need = (name: string, shown = name): string => {
    const value = fields.get(name.toLowerCase())
    if (!value) throw missing(shown)
    return value
  }
  const matches = (accessKey: string, policy: string, expected: string, given: string): void => {
    if (equalSignatures(expected, given)) return
    throw new S3Error('SignatureDoesNotMatch', undefined, { AWSAccessKeyId: accessKey, StringToSign: policy, SignatureProvided: given })
  }
  if (fields.has('x-amz-signature') || fields.has('x-amz-credential')) {
    const [policy, signature] = [need('policy'), need('x-amz-signature', 'X-Amz-Signature')]
    if (need('x-amz-algorithm', 'X-Amz-Algorithm') !== 'AWS4-HMAC-SHA256') {
      throw new S3Error('InvalidArgument', 'X-Amz-Algorithm only supports "AWS4-HMAC-SHA256".')
    }
    const amzDate = need('x-amz-date', 'X-Amz-Date')
    const { accessKey, scope } = parseCredential(
      need('x-amz-credential', 'X-Amz-Credential'),
      (message) => new S3Error('InvalidArgument', `Error parsing the X-Amz-Credential parameter; ${message}`),
    )
    const verify = (secret: string, keys: SigningKeys): void => {
      matches(accessKey, policy, sign(keys.get(accessKey, secret, scope), policy), signature)
      if (parseAmzDate(amzDate) === undefined || !amzDate.startsWith(scope.date)) {
        const message = `X-Amz-Date must have the form YYYYMMDDTHHMMSSZ and the date of X-Amz-Credential, ${scope.date}.`
        throw new S3Error('InvalidArgument', message, { ArgumentName: 'X-Amz-Date', ArgumentValue: amzDate })
      }
    }
    return { accessKey, amzDate, scope, verify }
  }
  if (fields.has('awsaccesskeyid') || fields.has('signature')) {
    const [accessKey, policy, signature] = [need('AWSAccessKeyId'), need('policy'), need('signature')]
    const expected = (secret: string): string => createHmac('sha1', secret).update(policy, 'utf8').digest('base64')
    return { accessKey, verify: (secret) => matches(accessKey, policy, expected(secret), signature) }
  }
  // An unsigned policy would restrict nothing.
  if (fields.has('policy')) throw missing('X-Amz-Signature')
  return undefined
}
