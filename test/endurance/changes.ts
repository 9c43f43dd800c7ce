// Small changes of every kind of state that daemons and clients keep in memory. The same `n` changes the same items again.
import assert from 'node:assert/strict'
import type { Cluster } from '../../cluster/mod.ts'
import { FileSystem } from '../../src/cephfs/mod.ts'
import type { Rados, RadosIoCtx } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { completionOf, elementsOf, type Reply, sendS3 } from '../support/plain-s3.ts'

const text = (n: number, bytes = 200): Buffer => Buffer.alloc(bytes, `value ${n} `)
const policyOf = (bucket: string): string =>
  JSON.stringify({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` }],
  })

export class Changes implements AsyncDisposable {
  readonly #cluster: Cluster
  readonly #rados: Rados
  readonly #pools: readonly [RadosIoCtx, ...RadosIoCtx[]]
  readonly #fs: FileSystem
  /** The watches, images and files that stay open until the same `n` comes again. */
  readonly #opened = new Map<number, (() => Promise<unknown>)[]>()

  constructor(cluster: Cluster, rados: Rados, pools: readonly [RadosIoCtx, ...RadosIoCtx[]], fs: FileSystem) {
    this.#cluster = cluster
    this.#rados = rados
    this.#pools = pools
    this.#fs = fs
  }

  /**
   * @param cluster has three OSDs and a file system.
   * @param native the connection for files, which need Sepiola's own protocol.
   */
  static async open(cluster: Cluster, rados: Rados, native = rados, mount: { maxInodes?: number } = {}): Promise<Changes> {
    await rados.createPool('replicated', { pgNum: 4, application: 'rbd' })
    await command(rados, { prefix: 'osd pool create', pool: 'erasure', pg_num: 4, pool_type: 'erasure' })
    await command(rados, { prefix: 'osd pool application enable', pool: 'erasure', app: 'rados' })
    await rados.waitForLatestOsdMap()
    const pools = [await rados.openPool('replicated'), await rados.openPool('erasure')] as const
    return new Changes(cluster, rados, pools, await FileSystem.mount(native, mount))
  }

  async make(n: number): Promise<void> {
    const isRepeated = this.#opened.has(n)
    for (const close of this.#opened.get(n) ?? []) await close()
    this.#opened.set(n, [])
    const kinds = [this.#monitors, this.#objects, this.#image, this.#files, this.#buckets]
    await Promise.all(kinds.map((change) => change.call(this, n, isRepeated)))
  }

  async #monitors(n: number, isRepeated: boolean): Promise<void> {
    const rados = this.#rados
    const entity = `client.user${n}`
    if (isRepeated) await command(rados, { prefix: 'auth rm', entity })
    else await command(rados, { prefix: 'fs subvolume create', vol_name: 'cephfs', sub_name: `subvolume${n}` })
    await Promise.all([
      command(rados, { prefix: 'auth get-or-create', entity, caps: ['mon', 'allow r'] }),
      command(rados, { prefix: 'config-key set', key: `key${n}` }, text(n)),
      command(rados, { prefix: 'config set', who: entity, name: 'rados_osd_op_timeout_ms', value: String(60_000 + n) }),
      command(rados, { prefix: 'log', logtext: [`line ${n}`] }),
      command(rados, { prefix: 'osd pool application set', pool: 'erasure', app: 'rados', key: 'round', value: String(n) }),
      command(rados, { prefix: 'status' }),
    ])
  }

  async #objects(n: number): Promise<void> {
    const name = `object${n}`
    for (const io of this.#pools) {
      await io.operate(name, (op) => op.writeFull(text(n)).setXattr('small', text(n)).setXattr('large', text(n, 5000)))
      await io.operateRead(name, (op) => op.read(0, 100).getXattrs())
    }
    const [io] = this.#pools
    await io.operate(name, (op) => op.omapSet([['key', text(n)]]).omapSetHeader(text(n)))
    await io.omapGet(name)
    await io.lockExclusive(name, 'lock')
    const watch = await io.watch(name, { onNotify: () => text(n) })
    await io.notify(name, text(n))
    this.#opened.get(n)?.push(
      () => watch.close(),
      () => io.unlock(name, 'lock'),
    )
  }

  async #image(n: number, isRepeated: boolean): Promise<void> {
    const [io] = this.#pools
    if (!isRepeated) await RBD.create(io, `image${n}`, 16 << 20)
    const image = await Image.open(io, `image${n}`)
    this.#opened.get(n)?.push(() => image.close())
    if (isRepeated) await image.removeSnapshot('snapshot')
    await image.setMetadata('key', `value ${n}`)
    await image.write(0, text(n))
    await image.createSnapshot('snapshot')
    await image.write(100, text(n))
    await image.flush()
    await image.read(0, 4096)
  }

  async #files(n: number, isRepeated: boolean): Promise<void> {
    const fs = this.#fs
    const folder = `/folder${n}`
    if (isRepeated) {
      await fs.rmdir(`${folder}/.snap/snapshot`)
      await fs.rm(folder, { recursive: true })
    }
    await fs.mkdir(folder)
    await fs.writeFile(`${folder}/new`, text(n), { flush: true })
    await fs.rename(`${folder}/new`, `${folder}/file`)
    await fs.setxattr(`${folder}/file`, 'user.name', text(n))
    await fs.symlink('file', `${folder}/symlink`)
    await fs.link(`${folder}/file`, `${folder}/link`)
    await fs.mkdir(`${folder}/.snap/snapshot`)
    await fs.readdir(folder)
    await fs.readFile(`${folder}/.snap/snapshot/file`)
    const file = await fs.open(`${folder}/symlink`, 'r+')
    await file.read(Buffer.alloc(100), 0, 100, 0)
    this.#opened.get(n)?.push(() => file.close())
  }

  async #buckets(n: number): Promise<void> {
    const bucket = `bucket${n}`
    await this.s3('PUT', `/${bucket}`)
    await this.s3('PUT', `/${bucket}?policy=`, policyOf(bucket))
    await this.s3('PUT', `/${bucket}?tagging=`, '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>')
    await this.s3('PUT', `/${bucket}/small`, text(n))
    const [id] = elementsOf((await this.s3('POST', `/${bucket}/parts?uploads=`)).body, 'UploadId')
    const { headers } = await this.s3('PUT', `/${bucket}/parts?partNumber=1&uploadId=${id}`, text(n))
    await this.s3('POST', `/${bucket}/parts?uploadId=${id}`, completionOf([headers['etag']]))
    for (const path of ['/small', '/parts', '?list-type=2']) await this.s3('GET', `/${bucket}${path}`)
  }

  async s3(method: string, path: string, body?: Buffer | string): Promise<Reply> {
    const reply = await sendS3(this.#cluster.s3, method, path, body)
    assert.ok(reply.status >= 200 && reply.status < 300, `${method} ${path} returned ${reply.status}: ${reply.body}`)
    return reply
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const close of [...this.#opened.values()].flat()) await close()
    await this.#fs[Symbol.asyncDispose]()
  }
}

async function command(rados: Rados, args: Record<string, unknown>, data?: Uint8Array): Promise<void> {
  const { rc, outs } = await rados.monCommand(args, data)
  assert.equal(rc, 0, `${args['prefix']}: ${outs}`)
}
