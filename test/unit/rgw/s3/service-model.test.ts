// S3's service model, as the newest SDK brings it, against the gateway: every operation is implemented or refused by name, and meaningless values are
// refused. operations/parameters.long.test.ts shows the effect of meaningful values.
import { describe, expect, onTestFinished, test } from 'vitest'
import { route } from '../../../../src/rgw/api/s3/mod.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { Query } from '../../../../src/rgw/http/request.ts'
import { operationRows } from '../../../support/s3-operations/mod.ts'
import { tour } from '../../../support/s3-tour.ts'
import { refusal, startFixture } from '../harness.ts'
import { callsBy, elsewhere, implemented, operations } from '../service-model.ts'

describe('operations', () => {
  test('have a route and a row, or are refused by name', () => {
    const wrong = operations
      .filter(({ name }) => !elsewhere.has(name))
      .filter(({ name, method, template, asks }) => {
        const [path = '', search = ''] = template.split('?')
        const key = path.includes('{Key+}') ? 'k' : ''
        const bucket = name === 'ListBuckets' ? '' : 'bucket'
        const own = [...new URLSearchParams(search)].filter(([one]) => one !== 'x-id')
        // Which upload is meant makes it another operation, too.
        const upload: [string, string][] = asks.some(({ query }) => query === 'uploadId') ? [['uploadId', 'id']] : []
        const chosen = (pairs: [string, string][]): unknown => {
          try {
            return route(method, bucket, key, new Query(pairs), new Map()).run
          } catch (error) {
            if (!(error instanceof S3Error && error.code === 'NotImplemented')) throw error
            return undefined
          }
        }
        const operation = chosen([...own, ...upload])
        // Taken for another one, it would be dropped.
        const isTaken = own.length + upload.length > 0 && operation !== undefined && operation === chosen([])
        // GetObjectTorrent has a route, but no row, because it never succeeds.
        return isTaken || (operation !== undefined) !== (name in operationRows || name === 'GetObjectTorrent')
      })
    expect(wrong.map(({ name }) => name)).toEqual([])
  })

  test.each(['PUT', 'DELETE'])('of a later model are not taken for the plain %s', (method) => {
    for (const key of ['', 'k']) {
      const routed = (name: string, value = '') => route(method, 'bucket', key, new Query([[name, value]]), new Map())
      expect(() => routed('new-setting')).toThrow(`${method} ?new-setting is not implemented.`)
      expect(routed('x-amz-meta-empty')).toEqual(routed('attempt', '2'))
    }
  })
})

/** Any text will do for these, or they ask for nothing that could be missed. */
const free: Readonly<Record<string, string>> = {
  'cache-control': 'kept',
  'content-disposition': 'kept',
  'content-encoding': 'kept',
  'content-language': 'kept',
  'content-type': 'kept',
  expires: 'kept',
  'if-modified-since': 'a date that is none is no condition (RFC 9110)',
  'if-unmodified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-modified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-unmodified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-none-match': 'an ETag that the source does not have',
  'if-none-match': 'an ETag that the object does not have',
  range: 'a range that is none is no range (RFC 9110)',
  prefix: 'keys that begin so',
  delimiter: 'folders by it',
  marker: 'keys after it',
  'start-after': 'keys after it',
  'key-marker': 'keys after it',
  'upload-id-marker': 'uploads after it',
  'bucket-region': 'buckets of that region',
  'response-cache-control': 'answered so',
  'response-content-disposition': 'answered so',
  'response-content-encoding': 'answered so',
  'response-content-language': 'answered so',
  'response-content-type': 'answered so',
  'response-expires': 'answered so',
  'x-amz-tagging': 'a tag of that name',
  'content-length': "the message's own",
  'x-amz-bucket-object-lock-token': 'a permission that no bucket needs',
}

test('every operation refuses a meaningless value in each of its headers and parameters', async () => {
  const { s3, stop } = await startFixture()
  onTestFinished(stop)
  const untried = new Map(implemented.map((one) => [one.name, one]))
  untried.delete('SelectObjectContent')
  // Each call of the tour is good as it is, and is first made with nonsense in one place after another.
  await tour(async (name, input) => {
    for (const ask of untried.get(name)?.asks ?? []) {
      const asked = ask.header ?? ask.query ?? ''
      if (Object.hasOwn(free, asked)) continue
      expect
        .soft(
          (await refusal(callsBy(s3, { [ask.header ? 'headers' : 'query']: { [asked]: 'nonsense' } })(name, input))).status,
          `${name} with ${asked}`,
        )
        .toBeOneOf([400, 403, 404, 412, 501])
    }
    untried.delete(name)
    return callsBy(s3)(name, input)
  }, callsBy(s3))
  expect([...untried.keys()]).toEqual([])
})
