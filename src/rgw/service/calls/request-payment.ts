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
export const isRequesterPays = (bucket: Bucket): boolean => payerOf(bucket) === 'Requester'

export const isCharged = ({ owner }: S3Call, bucket: Bucket): boolean => owner.id !== bucket.owner && isRequesterPays(bucket)

/** An anonymous requester cannot be charged. */
export const agreesToPay = ({ headers, query, access }: S3Call): boolean =>
  access.requester.uid !== undefined &&
  (headers.get('x-amz-request-payer') ?? query.get('x-amz-request-payer'))?.toLowerCase() === 'requester'
