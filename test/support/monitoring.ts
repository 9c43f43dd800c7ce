// The files in deploy/monitoring, and a server that uses every feature that they watch.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { root, sepiolaOk } from './program.ts'
import { ROOT_KEY, type RunningServer, runServer } from './server.ts'

interface PanelQuery {
  readonly expr: string
  readonly legendFormat?: string
}

export const ALERTS_FILE = join(root, 'deploy/monitoring/alerts.yaml')
const { panels } = JSON.parse(readFileSync(join(root, 'deploy/monitoring/grafana-dashboard.json'), 'utf8'))
export const PANEL_QUERIES: PanelQuery[] = panels.flatMap(({ targets }: { targets: PanelQuery[] }) => targets)

/** Starts a server with a backup schedule, a replicated bucket with a quota, a health warning, and some requests behind it. */
export async function monitoredServer(folder: string): Promise<RunningServer> {
  const dir = join(folder, 'data')
  writeFileSync(join(folder, 'passphrase'), 'words that nobody guesses')
  const server = await runServer(dir, {
    SEPIOLA_BACKUP_TARGET: join(folder, 'backups'),
    SEPIOLA_BACKUP_PASSPHRASE_FILE: join(folder, 'passphrase'),
    SEPIOLA_BACKUP_EVERY: '1d',
  })
  const s3 = new S3({ endpoint: server.API, region: 'us-east-1', credentials: ROOT_KEY, forcePathStyle: true })
  try {
    for (const Bucket of ['source', 'copy']) {
      await s3.createBucket({ Bucket })
      await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    }
    const Rules = [{ Status: 'Enabled', Destination: { Bucket: 'arn:aws:s3:::copy' } } as const]
    await s3.putBucketReplication({ Bucket: 'source', ReplicationConfiguration: { Role: '', Rules } })
    await s3.putObject({ Bucket: 'source', Key: 'cat', Body: 'miaow' })
    for (const line of [
      'config set global metrics_bucket_names true',
      'quota set --quota-scope bucket --bucket source --max-size 1G --max-objects 1000',
      'quota enable --quota-scope bucket --bucket source',
      'osd set noout',
    ])
      await sepiolaOk([...line.split(' '), '--dir', dir])
    return server
  } catch (error) {
    await server.stop()
    throw error
  } finally {
    s3.destroy()
  }
}
