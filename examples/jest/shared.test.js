// The cluster of the whole run, which the two lines of jest.config.js have started.
const { S3 } = require('@aws-sdk/client-s3')
const { sharedCluster } = require('sepiola/jest')

test('reset empties the cluster of the run', async () => {
  const cluster = sharedCluster()
  const s3 = new S3(cluster.s3.client)
  await s3.createBucket({ Bucket: 'uploads' })
  await cluster.reset()
  expect((await s3.listBuckets({})).Buckets).toEqual([])
}, 60_000)
