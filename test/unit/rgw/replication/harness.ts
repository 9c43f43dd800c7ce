// Two sites in memory whose buckets replicate to each other, as Sepiola and as a plain S3 server.
import type { ReplicationRule, S3 } from '@aws-sdk/client-s3'
import { expect } from 'vitest'
import { type CommandLine, commandLine } from '../command-line.ts'
import { credentials, type Fixture, startFixture } from '../harness.ts'

export interface Site extends Fixture {
  readonly admin: CommandLine
}
export const ON = { Status: 'Enabled' } as const
export const OFF = { Status: 'Disabled' } as const

/** Each site has the targets `other` and `plain`, which both lead to the other site. */
export async function startSites(): Promise<[Site, Site]> {
  const start = async (): Promise<Site> => {
    const fixture = await startFixture({ limits: { eventLeaseMs: 30_000, replicationSweepMs: 50, replicationRetryMs: 5 } })
    return { ...fixture, admin: commandLine(fixture.rados.another()) }
  }
  const sites: [Site, Site] = [await start(), await start()]
  for (const [n, { admin }] of sites.entries()) {
    const keys = `--access-key ${credentials.accessKeyId} --secret-key ${credentials.secretAccessKey}`
    const add = `replication target add --uid tester --endpoint ${sites[1 - n]?.rgw.endpoint} ${keys}`
    await admin.run(`${add} --target other`)
    await admin.run(`${add} --target plain --type s3`)
  }
  return sites
}

let buckets = 0
export async function versionedBucket(s3: S3, { locked = false } = {}): Promise<string> {
  const Bucket = `bucket-${++buckets}`
  await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: locked })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: ON })
  return Bucket
}

export const ruleTo = (destination: string, more: Partial<ReplicationRule> = {}): ReplicationRule => ({
  ...ON,
  Filter: {},
  DeleteMarkerReplication: ON,
  ...more,
  Destination: { Bucket: `arn:aws:s3:::${destination}`, ...more.Destination },
})
export const setRules = (s3: S3, Bucket: string, Rules: ReplicationRule[], Role = ''): Promise<unknown> =>
  s3.putBucketReplication({ Bucket, ReplicationConfiguration: { Role, Rules } })

/** Waits until the status of every destination of a bucket matches. */
export async function untilStatus({ admin }: Site, bucket: string, wanted: object = { pending: 0, scanning: false }): Promise<void> {
  const check = async (): Promise<void> => {
    for (const row of await admin.run(`replication status --bucket ${bucket}`)) expect(row).toMatchObject(wanted)
  }
  await expect.poll(check, { interval: 5, timeout: 20_000 }).toBeUndefined()
}

/** Lists the versions and delete markers of a bucket. */
export async function versionsIn(s3: S3, Bucket: string, fields = ['Key', 'VersionId', 'LastModified', 'ETag', 'Size', 'IsLatest']) {
  const { Versions = [], DeleteMarkers = [] } = await s3.listObjectVersions({ Bucket })
  return [...Versions, ...DeleteMarkers].map((version) => fields.map((field) => version[field as 'Key']))
}
export const statusOf = async (s3: S3, Bucket: string, Key: string, VersionId?: string): Promise<string | undefined> =>
  (await s3.headObject({ Bucket, Key, VersionId })).ReplicationStatus
