// A cluster for this file, in two lines. What a test changes is undone after it.
const { useCluster } = require('sepiola/jest')

const cluster = useCluster({ buckets: ['uploads'] })

const { GetObjectCommand, S3 } = require('@aws-sdk/client-s3')
const { getSignedUrl } = require('@aws-sdk/s3-request-presigner')

jest.setTimeout(60_000)
afterEach(() => jest.useRealTimers())

test.each(['first', 'second'])('the %s test finds the bucket empty', async (Key) => {
  const s3 = new S3(cluster.s3.client)
  await s3.putObject({ Bucket: 'uploads', Key, Body: 'hello' })
  expect((await s3.listObjectsV2({ Bucket: 'uploads' })).KeyCount).toBe(1)
  expect(process.env.AWS_ENDPOINT_URL).toBe(cluster.s3.endpoint)
})

test('a signed URL ends with the fake time', async () => {
  jest.useFakeTimers()
  const s3 = new S3(cluster.s3.client)
  await s3.putObject({ Bucket: 'uploads', Key: 'a', Body: 'hello' })
  const url = await getSignedUrl(s3, new GetObjectCommand({ Bucket: 'uploads', Key: 'a' }), { expiresIn: 600 })
  expect(await (await fetch(url)).text()).toBe('hello')
  jest.advanceTimersByTime(11 * 60_000)
  expect((await fetch(url)).status).toBe(403)
})
