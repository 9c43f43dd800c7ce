// The fields of a browser's upload form, with a policy signed as AWS' SDKs sign it.
import { createHmac } from 'node:crypto'
import { signingKey } from '../../src/s3/signature.ts'

export type Fields = Record<string, string>
export type Condition = Fields | (string | number)[]

export interface FormSigner {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly bucket: string
}

/** @param expiration in a minute by default. */
export function signedForm(
  { accessKeyId, secretAccessKey, bucket }: FormSigner,
  conditions: Condition[],
  fields: Fields,
  expiration?: string,
): Fields {
  const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '')
  const scope = { date: date.slice(0, 8), region: 'us-east-1', service: 's3' }
  const about = {
    'x-amz-algorithm': 'AWS4-HMAC-SHA256',
    'x-amz-credential': `${accessKeyId}/${scope.date}/${scope.region}/s3/aws4_request`,
    'x-amz-date': date,
  }
  const document = {
    expiration: expiration ?? new Date(Date.now() + 60_000).toISOString(),
    conditions: [{ bucket }, ...conditions, ...Object.entries(about).map(([name, value]) => ({ [name]: value }))],
  }
  const policy = Buffer.from(JSON.stringify(document)).toString('base64')
  const signature = createHmac('sha256', signingKey(secretAccessKey, scope)).update(policy).digest('hex')
  return { ...fields, ...about, policy, 'x-amz-signature': signature }
}
