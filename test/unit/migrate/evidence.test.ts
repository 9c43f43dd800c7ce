// A migration checks what a source states: its checksums, its totals and its errors.
import { hash } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { readIdentities } from '../../../src/migrate/mod.ts'
import { ChecksumCheck } from '../../../src/migrate/s3/checksums.ts'
import {
  type ChecksumAlgorithm,
  checksumAlgorithms,
  checksumHeader,
  startChecksum,
  supportsType,
} from '../../../src/rgw/common/checksum/mod.ts'
import { radosgwUser } from '../../support/identity-exports.ts'
import { answer, errorDocument } from '../../support/wrong-answers.ts'
import { edited, type Intercept, run, SERVER, type Sites, startSites, stopSites } from './harness.ts'

let sites: Sites
beforeAll(async () => {
  sites = await startSites()
})
afterAll(() => stopSites(sites))

async function bucketWith(name: string, ...keys: string[]) {
  await sites.there.s3(`PUT ${name}`)
  for (const key of keys) await sites.there.s3(`PUT ${name}/${key}`, 'correct')
  return (given?: Parameters<typeof run>[3]) => run(sites, `${SERVER}/${name}`, 's3://', given)
}
function sumOf(algorithm: ChecksumAlgorithm, data: Uint8Array): string {
  const sum = startChecksum(algorithm)
  sum.update(data)
  return sum.digest()
}

test.each(checksumAlgorithms)('%s is checked in each form, however the data arrives', async (algorithm) => {
  const random = new SimRandom(1, algorithm)
  const pieces = [40, 1, 23, 0].map((size) => random.bytes(size))
  const data = Buffer.concat(pieces)
  const ofParts = sumOf(algorithm, Buffer.concat(pieces.map((piece) => Buffer.from(sumOf(algorithm, piece), 'base64'))))
  const header = (value: string) => ({ [checksumHeader(algorithm)]: value })
  const parts = pieces.map((piece) => ({ size: piece.length, headers: header(sumOf(algorithm, piece)) }))
  const [whole, composite] = [
    { type: 'FULL_OBJECT', value: sumOf(algorithm, data) },
    { type: 'COMPOSITE', value: `${ofParts}-4` },
  ] as const
  const forms = [
    { stored: whole, headers: header(whole.value), parts: undefined },
    { stored: whole, headers: { ...header(whole.value), 'x-amz-checksum-type': 'FULL_OBJECT' }, parts },
    { stored: composite, headers: header(composite.value), parts },
    // Garage omits the number of parts, and repeats the object's checksum for each part.
    { stored: composite, headers: header(ofParts), parts: parts.map(({ size }) => ({ size, headers: header(ofParts) })) },
  ].filter(({ stored }) => stored === whole || supportsType(algorithm, 'COMPOSITE'))
  for (const form of forms)
    for (const step of [1, 7, 41, 64]) {
      const check = ChecksumCheck.of(form, { size: data.length, etag: form.parts ? 'e-4' : 'e' }) as ChecksumCheck
      const pass = (bytes: Buffer) => {
        const chunks = Array.from({ length: Math.ceil(bytes.length / step) }, (_, n) => bytes.subarray(n * step, (n + 1) * step))
        return Array.fromAsync(check.verify(ReadableStream.from(chunks)))
      }
      const damaged = Buffer.from(data)
      damaged[step - 1] = ~(damaged[step - 1] as number)
      await expect(pass(damaged)).rejects.toThrow(`${algorithm} checksum`)
      expect([Buffer.concat(await pass(data)), check.record]).toEqual([data, { algorithm, ...form.stored }])
    }
  expect(ChecksumCheck.of({ headers: header(composite.value), parts: undefined }, { size: 64, etag: 'e-4' })).toBeUndefined()
})

test('data that does not match its checksum is not stored, and a comparison that reads the copies finds it', async () => {
  const migrate = await bucketWith('sums', 'good', 'bad')
  const intercept: Intercept = async ({ target }, send) => (target === '/sums/bad' ? edited(await send(), () => 'damaged') : send())
  const damaging = { intercept, trustEtags: true }
  expect(await migrate(damaging)).toMatchObject({ copied: 1, left: [expect.stringMatching(/bad: BadDigest: .*CRC64NVME/)] })
  expect(await sites.here.s3('GET sums/good?attributes', '', { 'x-amz-object-attributes': 'Checksum' })).toContain('CRC64NVME')
  expect(await migrate({ ...damaging, skipChecksums: true })).toMatchObject({ copied: 1, left: [] })
  for (const given of [{}, { skipChecksums: true }, { skipChecksums: true, trustEtags: true }])
    expect(await migrate({ mode: 'compare', recheck: true, ...given })).toMatchObject({
      equal: 1,
      left: [expect.stringMatching(/^sums\/bad: /)],
    })
})

test('a comparison that reads the copies finds metadata that the target has dropped', async () => {
  await sites.here.s3('PUT described')
  await sites.here.s3('PUT described/k', 'x', { 'x-amz-meta-note': 'é', 'cache-control': 'no-store' })
  const compare = (intercept?: Intercept) =>
    run(sites, 's3://described', SERVER, { mode: 'compare', recheck: true, ...(intercept && { intercept }) })
  await run(sites, 's3://described', SERVER)
  expect(await compare()).toMatchObject({ equal: 1, left: [] })
  const dropping: Intercept = async (_request, send) => {
    const {
      headers: { 'x-amz-meta-note': _, ...headers },
      ...rest
    } = await send()
    return { ...rest, headers }
  }
  expect((await compare(dropping)).left).toEqual(['described/k: its metadata differs at the target: x-amz-meta-note'])
})

const hiding: Intercept = async ({ target }, send) =>
  target.includes('list-type')
    ? edited(await send(), (text) => text.replace(/<Contents><Key>hidden<.*?<\/Contents>|<KeyCount>\d+<\/KeyCount>/g, ''))
    : send()

test("objects that a listing hides show in the source's totals, or in the copies that it no longer lists", async () => {
  const migrate = await bucketWith('hiding', 'hidden', 'shown')
  expect((await migrate({ intercept: hiding })).left).toEqual([expect.stringMatching(/counts 2 versions in this bucket, but lists 1/)])
  expect(await migrate({ intercept: hiding, trustListing: true })).toMatchObject({ left: [] })
  expect(await migrate()).toMatchObject({ copied: 1, left: [] })
  expect(await migrate({ intercept: hiding })).toMatchObject({
    deleted: 0,
    left: [expect.stringMatching(/at least 2 versions, but lists 1/)],
  })
})

test("MinIO's usage figures are compared, but not held against objects that the run finds deleted", async () => {
  const migrate = await bucketWith('figures', 'a', 'b')
  const withFigure = (objectsCount: number): { intercept: Intercept } => ({
    async intercept({ target }, send) {
      const usage = { lastUpdate: '2030-01-02T03:04:05.6Z', bucketsUsageInfo: { figures: { objectsCount } } }
      const response = target.includes('datausageinfo') ? answer(200, JSON.stringify(usage)) : await send()
      return { ...response, headers: { ...response.headers, server: 'MinIO' } }
    },
  })
  expect((await migrate(withFigure(3))).left).toEqual([
    expect.stringMatching(/3 keys .* 2030-01-02T03:04:05Z, but lists 2.*--trust-listing/),
  ])
  await sites.there.s3('DELETE figures/a')
  expect(await migrate(withFigure(2))).toMatchObject({
    deleted: 1,
    left: [],
    notes: expect.arrayContaining([expect.stringContaining('MinIO omits')]),
  })
})

test.each([
  [400, 'InvalidRequest'],
  [501, 'NotImplemented'],
  [403, 'AccessDenied'],
  [404, 'NoSuchBucket'],
])('the error %i %s does not remove a setting that was copied', async (status, code) => {
  const name = code.toLowerCase()
  const migrate = await bucketWith(name)
  await sites.there.s3(`PUT ${name}?tagging`, '<Tagging><TagSet><Tag><Key>k</Key><Value>kept</Value></Tag></TagSet></Tagging>')
  await migrate()
  const intercept: Intercept = async ({ target }, send) => (target.endsWith('?tagging=') ? answer(status, errorDocument(code)) : send())
  expect((await migrate({ intercept })).left).toEqual([expect.stringContaining(code)])
  let asked = 0
  const absentOnce: Intercept = async ({ target }, send) =>
    target.endsWith('?tagging=') && asked++ === 0 ? answer(404, errorDocument('NoSuchTagSet')) : send()
  expect(await migrate({ intercept: absentOnce })).toMatchObject({ settings: 0, left: [] })
  expect(await sites.here.s3(`GET ${name}?tagging`)).toContain('kept')
})

test("one bucket's wrong answers cost only that bucket, but expired credentials end the run", async () => {
  const own = await startSites()
  for (const path of ['first', 'second', 'second/k']) await own.there.s3(`PUT ${path}`)
  const migrate = (start: string, status: number, text: string) =>
    run(own, SERVER, 's3://', { intercept: async ({ target }, send) => (target.startsWith(start) ? answer(status, text) : send()) })
  for (const start of ['/first', '/first?lifecycle'])
    expect(await migrate(start, 404, 'not found')).toMatchObject({ equal: 1, left: [expect.stringMatching(/^first: .* 404/)] })
  await expect(migrate('/first?lifecycle', 400, errorDocument('ExpiredToken'))).rejects.toThrow('ExpiredToken')
  await stopSites(own)
})

test('a push does not skip a version that has failed for a while, because it could not insert it later', async () => {
  await sites.here.s3('PUT gap')
  await sites.here.setVersioning('gap', 'Enabled')
  for (const body of ['old', 'newer']) await sites.here.s3('PUT gap/k', body)
  const intercept: Intercept = async ({ method, headers }, send) =>
    method === 'PUT' && headers['content-length'] === '3' ? answer(502, 'bad gateway') : send()
  expect(await run(sites, 's3://gap', SERVER, { intercept })).toMatchObject({ copied: 0 })
  expect(await run(sites, 's3://gap', SERVER)).toMatchObject({ copied: 2, left: [] })
})

test('a new bucket is created in the region that the server has asked for', async () => {
  await sites.here.s3('PUT regional')
  const bodies: string[] = []
  const intercept: Intercept = async ({ method, target, headers, body }) => {
    if (!headers['authorization']?.includes('/eu-west-1/'))
      return answer(400, errorDocument('AuthorizationHeaderMalformed', '<Region>eu-west-1</Region>'))
    if (method === 'PUT' && target === '/regional') bodies.push(String(body))
    return method === 'PUT' ? answer(403, errorDocument('AccessDenied')) : answer(404, errorDocument('NoSuchBucket'))
  }
  await expect(run(sites, 's3://regional', SERVER, { intercept })).rejects.toThrow('AccessDenied')
  expect(bodies).toEqual([expect.stringContaining('<LocationConstraint>eu-west-1<')])
})

test('attributes and settings that are not copied are named', async () => {
  const migrate = await bucketWith('extras', 'k')
  const intercept: Intercept = async ({ target }, send) => {
    if (target.endsWith('?abac=')) return answer(200, '<AbacStatus><Status>Enabled</Status></AbacStatus>')
    const response = await send()
    return { ...response, headers: { ...response.headers, 'x-amz-missing-meta': '2', 'x-amz-replication-status': 'PENDING' } }
  }
  expect(await migrate({ intercept })).toMatchObject({
    left: [expect.stringMatching(/^extras\/k: .* 2 of its metadata/), expect.stringMatching(/^extras\?abac: /)],
    notes: ['some objects have the attribute x-amz-replication-status, which is not copied'],
  })
})

test('an export of users is read as editors and Windows save it', () => {
  const text = `${JSON.stringify({ user_id: 'é', display_name: 'Zoë' }, null, 2)}\n${JSON.stringify(radosgwUser)}\n`
  const wide = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')
  const forms = [wide, wide.subarray(2), Buffer.from(wide).swap16(), Buffer.from(`\ufeff${text}`), Buffer.from(text, 'latin1')]
  for (const form of forms) expect(readIdentities(form)).toEqual(readIdentities(Buffer.from(text)))
  const withSuspended = (suspended: string) => readIdentities(Buffer.from(JSON.stringify({ user_id: 'a', suspended })))
  expect(withSuspended('1').users).toMatchObject([{ suspended: true }])
  expect(() => withSuspended('n/a')).toThrow('the field suspended is neither true nor false')
})

/** Migrates a bucket with one object to the remote server, whose answer to the upload is replaced. */
async function pushWith(name: string, answerPut: (send: Parameters<Intercept>[1]) => ReturnType<Intercept>) {
  await sites.here.s3(`PUT ${name}`)
  await sites.here.s3(`PUT ${name}/key`, 'correct')
  const intercept: Intercept = ({ method, target }, send) => (method === 'PUT' && target === `/${name}/key` ? answerPut(send) : send())
  const again = () => run(sites, `s3://${name}`, `${SERVER}/${name}`)
  return { first: await run(sites, `s3://${name}`, `${SERVER}/${name}`, { intercept }), again }
}
const confirmation = (etag: string) => answer(200, '', { etag: `"${etag}"`, 'x-amz-request-id': '1' })
const MD5_OF_ALTERED = hash('md5', 'altered')

test('a copy that the target confirms but does not store is left behind, and the next run copies it', async () => {
  const { first, again } = await pushWith('unstored', async () => confirmation('encrypted'))
  expect(first.left).toContainEqual(expect.stringContaining('confirmed its copy, but does not have it'))
  expect((await again()).left).toEqual([])
  expect(await sites.there.s3('GET unstored/key')).toBe('correct')
})

test('a copy with other data is left behind by every run', async () => {
  const { first, again } = await pushWith('altered', () =>
    sites.there.s3('PUT altered/key', 'altered').then(() => confirmation(MD5_OF_ALTERED)),
  )
  expect(first.left).toEqual([expect.stringMatching(/^altered\/key: the target has a different object/)])
  expect((await again()).left).toHaveLength(1)
})

test('a right copy counts, although the response has a wrong ETag', async () => {
  const { first, again } = await pushWith('misnamed', (send) => send().then(() => confirmation(MD5_OF_ALTERED)))
  expect([first.left, (await again()).left]).toEqual([[], []])
})
