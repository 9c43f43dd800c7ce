// The settings with which common S3 clients use a new key.
import type { NewKey } from '../../../contract/access-keys.ts'
import { shellLine, shellWord } from '../../../contract/commands.ts'

export const clientNames = ['Shell', 'mc', 'rclone', 'JavaScript'] as const

export function clientSettings(client: (typeof clientNames)[number], { accessKey, secretKey, endpoint, region, bucket }: NewKey): string {
  switch (client) {
    case 'Shell':
      return Object.entries({ ENDPOINT_URL: endpoint, REGION: region, ACCESS_KEY_ID: accessKey, SECRET_ACCESS_KEY: secretKey })
        .map(([name, value]) => `export AWS_${name}=${shellWord(value)}\n`)
        .join('')
    case 'mc':
      return `${shellLine(['mc', 'alias', 'set', 'sepiola', endpoint, accessKey, secretKey, '--api', 'S3v4'])}\nmc ls sepiola/${bucket}\n`
    case 'rclone': {
      // The key may not create buckets, which rclone otherwise tries before an upload.
      const settings = {
        type: 's3',
        provider: 'Ceph',
        endpoint,
        region,
        access_key_id: accessKey,
        secret_access_key: secretKey,
        no_check_bucket: true,
      }
      return `[sepiola]\n${Object.entries(settings)
        .map(([name, value]) => `${name} = ${value}\n`)
        .join('')}`
    }
    case 'JavaScript': {
      const credentials = { accessKeyId: accessKey, secretAccessKey: secretKey }
      return `new S3Client(${JSON.stringify({ endpoint, region, forcePathStyle: true, credentials }, null, 2)})\n`
    }
  }
}
