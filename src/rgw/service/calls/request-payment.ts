// Requester Pays. The gateway does no billing, but as in S3, requesters other than the owner must agree to pay.

import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, xmlDocument } from '../../http/xml/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'
import type { S3Call, Setting } from './call.ts'
export const requestPayment: Setting = {
  name: 'requestPayment',
  root: 'RequestPaymentConfiguration',
  absent: { document: xmlDocument('RequestPaymentConfiguration', { Payer: 'BucketOwner' }) },
  check: (document) => {
    if (!['BucketOwner', 'Requester'].includes(document.must('Payer').text)) throw new S3Error('MalformedXML')
  },
}

const payerOf = parsedSetting(requestPayment.name, (document) => parseTrustedXml(document, requestPayment.root).must('Payer').text)

export const isCharged = ({ owner }: S3Call, bucket: Bucket): boolean => owner.id !== bucket.owner && payerOf(bucket) === 'Requester'

/** @throws S3Error AccessDenied if the requester must pay, and is anonymous or has not sent x-amz-request-payer. */
export function checkPayer(call: S3Call, bucket: Bucket): void {
  if (!isCharged(call, bucket)) return
  const { headers, query, access } = call
  if (
    access.requester.uid === undefined ||
    (headers.get('x-amz-request-payer') ?? query.get('x-amz-request-payer'))?.toLowerCase() !== 'requester'
  )
    throw new S3Error('AccessDenied')
}
