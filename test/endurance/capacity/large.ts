// One large object, as a single PUT or as a multipart upload. It is read back, compared and deleted.
import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import { completionOf, elementsOf, type Pieces } from '../../support/plain-s3.ts'
import { contentOf } from '../content.ts'
import { forRange, type MeasuredServer } from './server.ts'

const MIB = 1 << 20
/** The smallest part that S3 allows. */
const PART_MIB = 5
const PARTS_IN_FLIGHT = 4
const PATH = '/bucket-0/large'

function mebibytes(first: number, count: number): Pieces {
  function* pieces(): Generator<Buffer> {
    for (let n = first; n < first + count; n++) yield contentOf(`MiB ${n}`, MIB)
  }
  return { length: count * MIB, pieces: pieces() }
}

async function readAndDelete(server: MeasuredServer, name: string, sizeMiB: number): Promise<void> {
  const [expected, found] = [
    { bytes: sizeMiB * MIB, crc: 0 },
    { bytes: 0, crc: 0 },
  ]
  for (const piece of mebibytes(0, sizeMiB).pieces) expected.crc = crc32(piece, expected.crc)
  const onData = (chunk: Buffer): void => {
    found.bytes += chunk.length
    found.crc = crc32(chunk, found.crc)
  }
  // The sum above blocks this process, which then has not seen the server close its idle connections.
  await server.command('health')
  await server.measure(`GET of ${name}`, 'MiB', sizeMiB, () => server.s3('GET', PATH, '', { onData }))
  assert.deepEqual(found, expected, `the content of ${name}`)
  await server.measure(`DELETE of ${name}, and its collection`, 'MiB', sizeMiB, async () => {
    await server.s3('DELETE', PATH)
    await server.command('gc', 'process', '--include-all')
  })
}

export async function singlePut(server: MeasuredServer, sizeMiB: number): Promise<void> {
  const name = `${sizeMiB.toLocaleString('en')} MiB`
  await server.measure(`Single PUT of ${name}`, 'MiB', sizeMiB, () => server.s3('PUT', PATH, mebibytes(0, sizeMiB)))
  await readAndDelete(server, name, sizeMiB)
}

export async function multipartUpload(server: MeasuredServer, parts: number): Promise<void> {
  const name = `${parts.toLocaleString('en')} parts`
  const [id = ''] = elementsOf((await server.s3('POST', `${PATH}?uploads=`)).body, 'UploadId')
  const upload = `uploadId=${encodeURIComponent(id)}`
  const etags: unknown[] = []
  await server.measure(`Upload of ${name}`, 'part', parts, () =>
    forRange(0, parts, PARTS_IN_FLIGHT, async (n) => {
      etags[n] = (await server.s3('PUT', `${PATH}?partNumber=${n + 1}&${upload}`, mebibytes(n * PART_MIB, PART_MIB))).headers['etag']
    }),
  )
  await server.measure(`Completion of ${name}`, 'part', parts, async () => {
    const { body } = await server.s3('POST', `${PATH}?${upload}`, completionOf(etags))
    assert.ok(elementsOf(body, 'ETag')[0]?.includes(`-${parts}`), `the completion returned ${body}`)
  })
  await readAndDelete(server, name, parts * PART_MIB)
}
