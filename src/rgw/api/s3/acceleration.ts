// Transfer acceleration (`?accelerate`). The setting is stored and returned, but has no effect.

import { S3Error } from '../../common/errors.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { structure, text } from '../../http/xml/schema.ts'
import { settingOperations } from './settings.ts'

export const acceleration = settingOperations({
  name: 'accelerate',
  root: 'AccelerateConfiguration',
  schema: structure({ Status: text }),
  absent: { document: xmlDocument('AccelerateConfiguration', '') },
  check: (document, bucket) => {
    if (bucket.name.includes('.')) {
      throw new S3Error('InvalidRequest', 'S3 Transfer Acceleration is not supported for buckets with periods (.) in their names')
    }
    if (!['Enabled', 'Suspended'].includes(document.must('Status').text)) throw new S3Error('MalformedXML')
  },
  get: { name: 'GetBucketAccelerateConfiguration', action: 's3:GetAccelerateConfiguration' },
  put: { name: 'PutBucketAccelerateConfiguration', action: 's3:PutAccelerateConfiguration' },
})
