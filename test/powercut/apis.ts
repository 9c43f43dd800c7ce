// The interfaces through which users write to a cluster, each with its durability guarantee.
import { hash } from 'node:crypto'
import { Agent, request } from 'node:http'
import { dirname } from 'node:path'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { type Rados, RadosError } from '../../src/librados/mod.ts'
import { createImage, Image } from '../../src/rbd/mod.ts'
import { sha256, signedHeaders } from '../bench/s3-sign.ts'
import type { S3Keys } from '../support/program.ts'
import { type ApiName, BLOCK_BYTES, isRemoval } from './content.ts'
import { largeVersion, PART_BYTES, versionedContent } from './large.ts'

export interface Api {
  /** Resolves when the content is promised to stay. */
  write(key: string, content: Buffer, version: number): Promise<unknown>
  remove?(key: string): Promise<unknown>
  /** undefined: it is not there. @throws Error when what belongs together does not fit together. */
  read(key: string): Promise<Uint8Array | undefined>
  /** All keys, where a list of them is kept apart from what they hold. */
  list?(): Promise<ReadonlySet<string>>
  close?(): Promise<unknown>
}
export interface ClusterAccess {
  readonly rados: Rados
  readonly s3: S3Keys
}

const BUCKET = 'powercut'
const VERSIONED_BUCKET = 'powercut-versions'
const SOURCES_BUCKET = 'powercut-sources'
const IMAGE_BYTES = 64 << 20

/** Creates what an interface needs before the first write. */
export const prepare: Readonly<Record<ApiName, (at: ClusterAccess) => Promise<unknown>>> = {
  rados: ({ rados }) => rados.createPool('data', { pgNum: 4 }),
  ec: ({ rados }) => createErasurePool(rados, 'ec'),
  s3: ({ s3 }) => s3Request(s3, 'PUT', `/${BUCKET}`),
  fs: async () => {},
  rbd: async ({ rados }) => {
    await rados.createPool('rbd', { pgNum: 2 })
    await createImage(await rados.openPool('rbd'), 'disk', IMAGE_BYTES)
  },
  mon: async () => {},
  // No other copy can hide a loss.
  large: ({ rados }) => command(rados, { prefix: 'osd pool create', pool: 'large', pg_num: 4, size: 1, yes_i_really_mean_it: true }),
  'large-ec': async ({ rados }) => {
    await createErasurePool(rados, 'large-ec')
    await command(rados, { prefix: 'osd pool set', pool: 'large-ec', var: 'allow_ec_overwrites', val: 'true' })
  },
  versions: async ({ rados, s3 }) => {
    await command(rados, { prefix: 'config set', who: 'global', name: 'rgw_copy_share_above_bytes', value: '0' })
    for (const bucket of [VERSIONED_BUCKET, SOURCES_BUCKET]) await s3Request(s3, 'PUT', `/${bucket}`)
    const enabled = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
    await s3Request(s3, 'PUT', `/${VERSIONED_BUCKET}?versioning=`, Buffer.from(enabled))
  },
}

async function command(rados: Rados, args: Readonly<Record<string, unknown>>): Promise<void> {
  const { rc, outs } = await rados.monCommand(args)
  if (rc < 0) throw RadosError.of(rc, outs)
}
async function createErasurePool(rados: Rados, pool: string): Promise<void> {
  await command(rados, { prefix: 'osd erasure-code-profile set', name: pool, profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] })
  await command(rados, { prefix: 'osd pool create', pool, pg_num: 2, pool_type: 'erasure', erasure_code_profile: pool })
}

export const openApi: Readonly<Record<ApiName, (at: ClusterAccess) => Promise<Api>>> = {
  rados: openRados,
  ec: openErasure,
  s3: openS3,
  fs: openFiles,
  rbd: openImage,
  mon: openMonitors,
  large: (at) => openLarge(at, 'large'),
  'large-ec': (at) => openLarge(at, 'large-ec'),
  versions: openVersions,
}

const orAbsent = async <T>(reading: Promise<T>): Promise<T | undefined> => {
  try {
    return await reading
  } catch (error) {
    if ((error as { code?: string }).code === 'ENOENT') return undefined
    throw error
  }
}

/** Data, attribute and omap are one transaction. The omap is large enough for the ordered stores to turn their logs over often. */
async function openRados({ rados }: ClusterAccess): Promise<Api> {
  const io = await rados.openPool('data')
  const omapOf = (content: Uint8Array): [string, Buffer][] =>
    Array.from({ length: 8 }, (_, i) => [`part-${i}`, Buffer.alloc(4000, `${i} ${sha256(content)}`)])
  return {
    write: (key, content) =>
      io.operate(key, (op) => op.writeFull(content).setXattr('sha256', sha256(content)).omapClear().omapSet(omapOf(content))),
    remove: (key) => io.remove(key),
    async read(key) {
      const found = await orAbsent(io.operateRead(key, (op) => op.read().getXattr('sha256').omapGet()))
      if (!found) return undefined
      const [content, hash, { entries }] = found
      if (Buffer.from(hash).toString() !== sha256(content)) throw new Error('its attribute is not that of its data')
      const expected = omapOf(content)
      if (
        entries.length !== expected.length ||
        entries.some(([name, value], i) => name !== expected[i]?.[0] || !expected[i][1].equals(value))
      )
        throw new Error('its omap is not that of its data')
      return content
    },
  }
}

/** Data and attribute: there is no omap. */
async function openErasure({ rados }: ClusterAccess): Promise<Api> {
  const io = await rados.openPool('ec')
  return {
    write: (key, content) => io.operate(key, (op) => op.writeFull(content).setXattr('sha256', sha256(content))),
    remove: (key) => io.remove(key),
    async read(key) {
      const found = await orAbsent(io.operateRead(key, (op) => op.read().getXattr('sha256')))
      if (found && Buffer.from(found[1]).toString() !== sha256(found[0])) throw new Error('its attribute is not that of its data')
      return found?.[0]
    },
  }
}

/** Sends only the edit that leads to a version. */
async function openLarge({ rados }: ClusterAccess, pool: string): Promise<Api> {
  const io = await rados.openPool(pool)
  return {
    write(key, _content, version) {
      const { edit } = largeVersion(key, version)
      if (edit.kind === 'whole') return io.writeFull(key, edit.data)
      return io.operate(key, (op) => (edit.kind === 'write' ? op.write(edit.data, edit.offset) : op.truncate(edit.size)))
    },
    remove: (key) => io.remove(key),
    read: (key) => orAbsent(io.read(key)),
  }
}

/** A removal adds a delete marker. Reading a key also checks that every earlier version is there and whole. */
async function openVersions({ s3 }: ClusterAccess): Promise<Api> {
  const path = (key: string): string => `/${VERSIONED_BUCKET}/${key}`
  const text = async (method: string, target: string): Promise<string> => (await s3Request(s3, method, target))?.toString() ?? ''
  const uploadInParts = async (url: string, content: Buffer): Promise<unknown> => {
    const upload = `uploadId=${/<UploadId>(\w+)</.exec(await text('POST', `${url}?uploads=`))?.[1]}`
    const parts = [content.subarray(0, PART_BYTES), content.subarray(PART_BYTES)]
    await Promise.all(parts.map((part, i) => s3Request(s3, 'PUT', `${url}?partNumber=${i + 1}&${upload}`, part)))
    const listed = parts.map((part, i) => `<Part><PartNumber>${i + 1}</PartNumber><ETag>${hash('md5', part)}</ETag></Part>`)
    const body = Buffer.from(`<CompleteMultipartUpload>${listed.join('')}</CompleteMultipartUpload>`)
    const answer = await s3Request(s3, 'POST', `${url}?${upload}`, body)
    if (!answer?.includes('<ETag>')) throw new Error(`the upload of ${url} was not completed: ${answer}`)
    return answer
  }
  /** The version shares the data of its source, which is then deleted and collected. */
  const uploadAndRename = async (key: string, content: Buffer): Promise<void> => {
    const source = `/${SOURCES_BUCKET}/${key}`
    await uploadInParts(source, content)
    const answer = await s3Request(s3, 'PUT', path(key), undefined, { 'x-amz-copy-source': source })
    if (!answer?.includes('<ETag>')) throw new Error(`${source} was not copied: ${answer}`)
    await s3Request(s3, 'DELETE', source)
  }
  return {
    write(key, content, version) {
      if (version % 2 === 0) return s3Request(s3, 'PUT', path(key), content)
      return version % 4 === 1 ? uploadAndRename(key, content) : uploadInParts(path(key), content)
    },
    remove: (key) => s3Request(s3, 'DELETE', path(key)),
    async read(key) {
      const found = new Set<number>()
      const listing = await text('GET', `/${VERSIONED_BUCKET}?prefix=${key}&versions=`)
      for (const [entry] of listing.matchAll(/<Version>.*?<\/Version>/gs)) {
        if (!entry.includes(`<Key>${key}</Key>`)) continue
        const id = /<VersionId>([^<]+)</.exec(entry)?.[1]
        const content = await s3Request(s3, 'GET', `${path(key)}?versionId=${id}`)
        const version = Number(content?.toString('latin1', 0, 64).split(' ')[1])
        if (!content || !Number.isInteger(version) || !content.equals(versionedContent(key, version)))
          throw new Error(`version ${id} is damaged`)
        found.add(version)
      }
      for (let version = Math.max(-1, ...found); version >= 0; version--) {
        if (!found.has(version) && !isRemoval({ api: 'versions', key, version })) throw new Error(`its version ${version} is gone`)
      }
      return s3Request(s3, 'GET', path(key))
    },
  }
}

async function openS3({ s3 }: ClusterAccess): Promise<Api> {
  const path = (key: string): string => `/${BUCKET}/${key}`
  return {
    write: (key, content) => s3Request(s3, 'PUT', path(key), content),
    remove: (key) => s3Request(s3, 'DELETE', path(key)),
    read: (key) => s3Request(s3, 'GET', path(key)),
    async list() {
      const keys = new Set<string>()
      for (let after = ''; ; ) {
        const page = (await s3Request(s3, 'GET', `/${BUCKET}?list-type=2&start-after=${after}`))?.toString() ?? ''
        for (const [, key] of page.matchAll(/<Key>([^<]+)<\/Key>/g)) keys.add((after = key as string))
        if (!page.includes('<IsTruncated>true<')) return keys
      }
    },
  }
}
const agent = new Agent({ keepAlive: true })
/** undefined: there is no such object. */
function s3Request(s3: S3Keys, method: string, path: string, body?: Buffer, more?: Record<string, string>): Promise<Buffer | undefined> {
  const headers = { ...signedHeaders(s3, method, path, new Date(), undefined, more), 'content-length': String(body?.length ?? 0) }
  return new Promise((resolve, reject) => {
    const sent = request(`${s3.endpoint}${path}`, { method, headers, agent }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('error', reject)
      response.on('end', () => {
        const answer = Buffer.concat(chunks)
        const status = response.statusCode ?? 0
        if (status === 404) resolve(undefined)
        else if (status < 300) resolve(answer)
        else reject(new Error(`${method} ${path}: HTTP ${status} ${answer.toString().slice(0, 200)}`))
      })
    })
    sent.on('error', reject)
    sent.end(body)
  })
}

/** What has been synced stays: its content, its name, and the folders above. A new key has a folder of its own; a changed one is replaced by a rename. */
async function openFiles({ rados }: ClusterAccess): Promise<Api> {
  const fs = await FileSystem.mount(rados)
  const isNew = (key: string): boolean => /-n\d+$/.test(key)
  const path = (key: string): string => (isNew(key) ? `/${key}/new/file` : `/${key}`)
  const synced = async (path: string, content?: Buffer): Promise<void> => {
    await using file = await fs.open(path, content ? 'w' : 'r')
    if (content) await file.writeFile(content)
    await file.sync()
  }
  return {
    async write(key, content) {
      if (isNew(key)) {
        await fs.mkdir(dirname(path(key)), { recursive: true })
        return synced(path(key), content)
      }
      await synced(`${path(key)}.next`, content)
      await fs.rename(`${path(key)}.next`, path(key))
      await synced(path(key))
    },
    read: (key) => orAbsent(fs.readFile(path(key)) as Promise<Buffer>),
    close: () => fs.unmount(),
  }
}

/** No two keys share a block. */
async function openImage({ rados }: ClusterAccess): Promise<Api> {
  const image = await Image.open(await rados.openPool('rbd'), 'disk')
  const offset = (key: string): number => {
    const [, writer, isNew, n] = /-(\d+)-(n?)(\d+)$/.exec(key) as unknown as [string, string, string, string]
    return BLOCK_BYTES * (Number(writer) * 1024 + (isNew ? 16 + (Number(n) % 1000) : Number(n)))
  }
  return {
    write: (key, content) => image.write(offset(key), content),
    async read(key) {
      const block = await image.read(offset(key), BLOCK_BYTES)
      return block.some((byte) => byte !== 0) ? block : undefined
    },
    close: () => image.close(),
  }
}

async function openMonitors({ rados }: ClusterAccess): Promise<Api> {
  const ask = async (what: string, key: string, value?: Buffer): Promise<Uint8Array> => {
    const { rc, outs, out } = await rados.monCommand({
      prefix: `config-key ${what}`,
      key: `powercut/${key}`,
      ...(value && { val: value.toString() }),
    })
    if (rc < 0) throw RadosError.of(rc, outs)
    return out
  }
  return {
    write: (key, content) => ask('set', key, content),
    remove: (key) => ask('rm', key),
    read: (key) => orAbsent(ask('get', key)),
  }
}
