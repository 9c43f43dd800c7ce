// Replication reads another user's object through a public ACL only where a request could.
import { expect, onTestFinished, test } from 'vitest'
import { commandLine } from '../command-line.ts'
import { startFixture } from '../harness.ts'
import { ruleTo, setRules, untilStatus, versionedBucket, versionsIn } from './harness.ts'

test.for([false, true])('a public object of another user, with rgw_ignore_public_acls %s', async (isIgnored) => {
  const fixture = await startFixture({ options: { rgw_ignore_public_acls: isIgnored }, limits: { replicationSweepMs: 50 } })
  onTestFinished(() => fixture.stop())
  const clientOf = async (uid: string) => {
    const credentials = { accessKeyId: uid, secretAccessKey: `${uid}-secret` }
    await fixture.rgw.users.create({ uid, displayName: uid, accessKey: uid, secretKey: credentials.secretAccessKey })
    return fixture.client({ credentials })
  }
  const [owner, writer] = [await clientOf('owner'), await clientOf('writer')]
  const [Bucket, copy] = [await versionedBucket(owner), await versionedBucket(owner)]
  await owner.putBucketAcl({ Bucket, GrantFullControl: 'id=owner', GrantWrite: 'id=writer' })
  await setRules(owner, Bucket, [ruleTo(copy)], '')
  await writer.putObject({ Bucket, Key: 'doc', Body: 'text', ACL: 'public-read' })
  await untilStatus({ ...fixture, admin: commandLine(fixture.rados.another()) }, Bucket, { pending: 0, failed: isIgnored ? 1 : 0 })
  expect(await versionsIn(owner, copy, ['Key'])).toEqual(isIgnored ? [] : [['doc']])
})
