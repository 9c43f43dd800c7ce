// Requester Pays. The gateway does no billing, but as in S3, requesters other than the owner must agree to pay.

import { parseTrustedXml } from '../../http/xml/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'
import type { S3Call } from './call.ts'

export const REQUEST_PAYMENT = { name: 'requestPayment', root: 'RequestPaymentConfiguration' }

const payerOf = parsedSetting(REQUEST_PAYMENT.name, (document) => parseTrustedXml(document, REQUEST_PAYMENT.root).must('Payer').text)
export const isRequesterPays = (bucket: Bucket): boolean => payerOf(bucket) === 'Requester'

export const isCharged = ({ owner }: S3Call, bucket: Bucket): boolean => owner.id !== bucket.owner && isRequesterPays(bucket)

/** An anonymous requester cannot be charged. */
export const agreesToPay = ({ headers, query, access }: S3Call): boolean =>
  access.requester.uid !== undefined &&
  (headers.get('x-amz-request-payer') ?? query.get('x-amz-request-payer'))?.toLowerCase() === 'requester'
