// A bucket's default encryption (`?encryption`). service/objects/encryption.ts applies it.
import { boolean, headerText, many, oneOf, structure, text } from '../../http/xml/schema.ts'
import { DEFAULT_ENCRYPTION, defaultEncryptionOf } from '../../service/objects/encryption.ts'
import { settingOperations } from './settings.ts'

export const encryption = settingOperations({
  ...DEFAULT_ENCRYPTION,
  schema: structure({
    Rule: structure({
      ApplyServerSideEncryptionByDefault: structure({ SSEAlgorithm: text, KMSMasterKeyID: headerText }),
      BucketKeyEnabled: boolean,
      BlockedEncryptionTypes: structure({ EncryptionType: many(oneOf('NONE', 'SSE-C')) }),
    }),
  }),
  absent: 'ServerSideEncryptionConfigurationNotFoundError',
  check: (document) => void defaultEncryptionOf(document),
  get: { name: 'GetBucketEncryption', action: 's3:GetEncryptionConfiguration' },
  put: { name: 'PutBucketEncryption', action: 's3:PutEncryptionConfiguration' },
  delete: { name: 'DeleteBucketEncryption', action: 's3:PutEncryptionConfiguration' },
})
