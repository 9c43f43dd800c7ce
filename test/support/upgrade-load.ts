// A continuous, checked load for upgrades: S3 through every gateway, and objects, an image and files through the libraries of a release.
// No call may fail. The only exception is a request to the gateway that is being restarted, which goes to another, as behind a load balancer.
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { S3 } from '@aws-sdk/client-s3'
import type * as cephfs from '../../src/cephfs/mod.ts'
import type * as librados from '../../src/librados/mod.ts'
import type * as rbd from '../../src/rbd/mod.ts'
import type { S3Keys } from './program.ts'

/** One kind of data. It has a few slots, which are overwritten in turn. */
interface Stream {
  readonly name: string
  write(slot: string, body: string): Promise<unknown>
  read(slot: string): Promise<string | undefined>
}

const SLOTS = 8
const BLOCK_BYTES = 4096
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

export class UpgradeLoad {
  /** The index of the machine whose gateway may be unreachable. */
  restarting: number | undefined
  readonly failures: string[] = []
  readonly gateways: readonly S3[]
  readonly #written = new Map<Stream, { count: number; readonly slots: Map<string, string> }>()
  readonly #running: Promise<void>[] = []
  readonly #closing: AsyncDisposable[] = []
  readonly #pauseMs: number
  #turn = 0
  #isStopped = false

  /** @param pauseMs the pause between the writes of each kind of data. */
  constructor(gateways: readonly S3Keys[], pauseMs: number) {
    this.#pauseMs = pauseMs
    this.gateways = gateways.map(
      ({ endpoint, region, accessKeyId, secretAccessKey }) =>
        new S3({
          endpoint,
          region,
          credentials: { accessKeyId, secretAccessKey },
          forcePathStyle: true,
          maxAttempts: 1,
          // The gateways then choose the checksum, and the releases choose differently.
          requestChecksumCalculation: 'WHEN_REQUIRED',
        }),
    )
  }

  async #s3<T>(call: (s3: S3) => Promise<T>): Promise<T> {
    for (;;) {
      const machine = this.#turn++ % this.gateways.length
      const wasRestarting = this.restarting === machine
      try {
        return await call(this.gateways[machine] as S3)
      } catch (error) {
        const status = (error as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode ?? 503
        if (this.#isStopped || status !== 503 || !(wasRestarting || this.restarting === machine)) throw error
      }
    }
  }

  async addS3(): Promise<void> {
    const [plain, versioned] = ['plain', 'versioned']
    for (const Bucket of [plain, versioned]) await this.#s3((s3) => s3.createBucket({ Bucket }))
    await this.gateways[0]?.putBucketVersioning({ Bucket: versioned, VersioningConfiguration: { Status: 'Enabled' } })
    const read = (Bucket: string, prefix: string) => (slot: string) =>
      this.#s3(async (s3) => (await s3.getObject({ Bucket, Key: prefix + slot, ChecksumMode: 'ENABLED' })).Body?.transformToString())
    for (const Bucket of [plain, versioned])
      this.#start({ name: Bucket, read: read(Bucket, ''), write: (Key, Body) => this.#s3((s3) => s3.putObject({ Bucket, Key, Body })) })
    this.#start({
      name: 'multipart',
      read: read(plain, 'parts/'),
      // Each step goes to another gateway.
      write: async (slot, Body) => {
        const object = { Bucket: plain, Key: `parts/${slot}` }
        const { UploadId } = await this.#s3((s3) => s3.createMultipartUpload(object))
        const { ETag } = await this.#s3((s3) => s3.uploadPart({ ...object, UploadId, PartNumber: 1, Body }))
        await this.#s3((s3) => s3.completeMultipartUpload({ ...object, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } }))
      },
    })
  }

  /** @param release the folder of a package. @param dir the data directory with the admin's key. */
  async addLibraries(name: string, release: string, dir: string): Promise<void> {
    const load = <T>(entry: string): Promise<T> => import(pathToFileURL(join(release, 'dist', `${entry}.js`)).href)
    const { Rados } = await load<typeof librados>('librados')
    const [{ RBD, Image }, { FileSystem }] = await Promise.all([load<typeof rbd>('rbd'), load<typeof cephfs>('cephfs')])
    const rados = await Rados.connect({ dir })
    this.#closing.push(rados)
    await rados.createPool(name, { pgNum: 4, application: 'rbd' })
    const io = await rados.openPool(name)
    await RBD.create(io, 'disk', 1 << 20)
    const [image, fs] = await Promise.all([Image.open(io, 'disk'), FileSystem.mount(rados)])
    this.#closing.push(image, fs)
    this.#start({
      name: `${name} objects`,
      write: (slot, body) => io.writeFull(slot, Buffer.from(body)),
      read: async (slot) => text(await io.read(slot)),
    })
    this.#start({
      name: `${name} image`,
      write: async (slot, body) => {
        await image.write(Number(slot) * BLOCK_BYTES, Buffer.from(body))
        await image.flush()
      },
      read: async (slot) => text(await image.read(Number(slot) * BLOCK_BYTES, BLOCK_BYTES)),
    })
    this.#start({
      name: `${name} files`,
      write: async (slot, body) => {
        await fs.writeFile(`/${name}.new`, body, { flush: true })
        await fs.rename(`/${name}.new`, `/${name}.${slot}`)
      },
      read: (slot) => fs.readFile(`/${name}.${slot}`, 'utf8'),
    })
  }

  #start(stream: Stream): void {
    const written = { count: 0, slots: new Map<string, string>() }
    this.#written.set(stream, written)
    const work = async (): Promise<void> => {
      for (; !this.#isStopped; await sleep(this.#pauseMs)) {
        const slot = String(written.count % SLOTS)
        await this.#check(stream, slot, written.slots.get(slot))
        const body = ''.padEnd(BLOCK_BYTES, `${stream.name} ${written.count};`)
        await stream.write(slot, body)
        written.slots.set(slot, body)
        written.count++
      }
      for (const [slot, body] of written.slots) await this.#check(stream, slot, body)
    }
    this.#running.push(work().catch((error: Error) => void this.failures.push(`${stream.name}: ${error.name}: ${error.message}`)))
  }
  async #check(stream: Stream, slot: string, expected: string | undefined): Promise<void> {
    const found = expected && (await stream.read(slot))
    if (found !== expected) throw new Error(`slot ${slot} has '${found?.slice(0, 40)}' instead of '${expected?.slice(0, 40)}'`)
  }

  /** Resolves when every kind of data has been read and written again. @throws the failures so far. */
  async progress(): Promise<void> {
    const before = [...this.#written.values()].map((written) => [written, written.count] as const)
    while (this.failures.length === 0 && before.some(([{ count }, was]) => count < was + 2)) await sleep(20)
    if (this.failures.length > 0) throw new Error(this.failures.join('\n'))
  }

  /** Stops writing, and reads everything back. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#running)
    await this.close()
  }

  /** Ends the load and its clients, without waiting for the calls in progress. */
  async close(): Promise<void> {
    this.#isStopped = true
    for (const part of this.#closing.splice(0).reverse()) await part[Symbol.asyncDispose]()
    for (const s3 of this.gateways) s3.destroy()
  }
}
