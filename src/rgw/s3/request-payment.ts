// Request payment (`?requestPayment`): nobody pays here; but where the requester should, others than the owner must say that they
// would, as with S3.
import type { Bucket } from '../bucket/layout.ts'
import { parsedSetting } from '../bucket/settings.ts'
import { S3Error } from '../common/errors.ts'
import { parseTrustedXml, xmlDocument } from '../xml/mod.ts'
import type { S3Call } from './operation.ts'
import type { Setting } from './settings.ts'

export const requestPayment: Setting = {
  name: 'requestPayment',
  root: 'RequestPaymentConfiguration',
  absent: { document: xmlDocument('RequestPaymentConfiguration', { Payer: 'BucketOwner' }) },
  check: (document) => {
    if (!['BucketOwner', 'Requester'].includes(document.must('Payer').text)) throw new S3Error('MalformedXML')
  },
}

const payerOf = parsedSetting(requestPayment.name, (document) => parseTrustedXml(document, requestPayment.root).must('Payer').text)

export const isCharged = ({ user }: S3Call, bucket: Bucket): boolean => user.uid !== bucket.owner && payerOf(bucket) === 'Requester'

/** @throws S3Error AccessDenied for somebody else's request that does not offer to pay, or is nobody's. */
export function checkPayer(call: S3Call, bucket: Bucket): void {
  if (!isCharged(call, bucket)) return
  const { headers, query, access } = call
  if (
    access.requester.uid === undefined ||
    (headers.get('x-amz-request-payer') ?? query.get('x-amz-request-payer'))?.toLowerCase() !== 'requester'
  )
    throw new S3Error('AccessDenied')
}
