// A bucket's Requester Pays setting (`?requestPayment`). service/calls/request-payment.ts applies it.

import { S3Error } from '../../common/errors.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { structure, text } from '../../http/xml/schema.ts'
import { REQUEST_PAYMENT } from '../../service/calls/request-payment.ts'
import { settingOperations } from './settings.ts'

export const requestPayment = settingOperations({
  ...REQUEST_PAYMENT,
  schema: structure({ Payer: text }),
  absent: { document: xmlDocument(REQUEST_PAYMENT.root, { Payer: 'BucketOwner' }) },
  check: (document) => {
    if (!['BucketOwner', 'Requester'].includes(document.must('Payer').text)) throw new S3Error('MalformedXML')
  },
  get: { name: 'GetBucketRequestPayment', action: 's3:GetBucketRequestPayment' },
  put: { name: 'PutBucketRequestPayment', action: 's3:PutBucketRequestPayment' },
})
