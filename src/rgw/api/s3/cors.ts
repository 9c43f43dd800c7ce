// A bucket's CORS rules (`?cors`). service/calls/cors.ts applies them.
import { headerText, integer, many, structure, text } from '../../http/xml/schema.ts'
import { CORS, corsRulesOf } from '../../service/calls/cors.ts'
import { settingOperations } from './settings.ts'

export const cors = settingOperations({
  ...CORS,
  schema: structure({
    CORSRule: many(
      structure({
        ID: text,
        AllowedMethod: many(text),
        AllowedOrigin: many(headerText),
        AllowedHeader: many(headerText),
        ExposeHeader: many(headerText),
        MaxAgeSeconds: integer,
      }),
    ),
  }),
  absent: 'NoSuchCORSConfiguration',
  check: (document) => void corsRulesOf(document),
  get: { name: 'GetBucketCors', action: 's3:GetBucketCORS' },
  put: { name: 'PutBucketCors', action: 's3:PutBucketCORS' },
  delete: { name: 'DeleteBucketCors', action: 's3:PutBucketCORS' },
})
