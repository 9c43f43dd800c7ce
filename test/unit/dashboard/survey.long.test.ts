// The sizes of folders and the search by name, compared with a model of a generated bucket, for users who may list different parts of it.
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type SearchPage, type Space, type SpaceKind, type SpaceReport, spaceKinds } from '../../../dashboard/contract/survey.ts'
import { searchBelow } from '../../../dashboard/server/browse/buckets/survey/search.ts'
import type { SendS3 } from '../../../dashboard/server/s3/gateways.ts'
import { forEachLimit } from '../../../src/base/mod.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { xmlDocument } from '../../../src/s3/xml/mod.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'

const Bucket = 'generated'
/** They sort differently in UTF-8 and in UTF-16, around the slash, and after URL encoding. */
const FOLDERS = ['', 'a/', 'a/a/', 'a/Report/', 'a-b/', 'a0/', 'a//', '+ %41/', 'Ü/', 'u\u0308/', '\u{1f480}/', '\uff21/']
const NAMES = ['a', 'a.', 'REPORT.pdf', 'straße', 'Müller', 'Mu\u0308ller', '']

let cluster: Cluster
let s3: S3
const stored: { key: string; kind: SpaceKind; size: number }[] = []

const allow = (Action: string, Condition?: object) => ({ Effect: 'Allow', Principal: '*', Action, Condition })
const ownFolder = { StringLike: { 's3:prefix': ['a/*', 'many/*7/'] } }
const byLevel = { StringEquals: { 's3:delimiter': '/', 's3:prefix': ['', 'many/'] } }
const isShared = (key: string): boolean => /^(a\/|many\/\d*7\/|[^/]*$)/.test(key)
/** For each user: its statements, and what they reveal. */
const users: Record<string, { statements: object[]; sees(key: string, kind: SpaceKind): boolean }> = {
  everything: { statements: [allow('s3:List*')], sees: () => true },
  objects: { statements: [allow('s3:ListBucket')], sees: (_key, kind) => kind === 'current' },
  'no-parts': { statements: [allow('s3:ListBucket*')], sees: (_key, kind) => kind !== 'uploads' },
  folders: {
    statements: [allow('s3:ListBucket*', ownFolder), allow('s3:ListBucket*', byLevel), allow('s3:ListMultipartUploadParts')],
    sees: isShared,
  },
  nothing: { statements: [], sees: () => false },
}

async function fill(key: string, n: number): Promise<void> {
  // In turn: one version, three versions, a deleted object, and an upload.
  const sizes = [[n], [n, 2 * n, 3 * n], [n + 7], []][n % 4] ?? []
  for (const [at, size] of sizes.entries()) {
    await s3.putObject({ Bucket, Key: key, Body: Buffer.alloc(size) })
    stored.push({ key, size, kind: at === sizes.length - 1 && n % 4 !== 2 ? 'current' : 'old' })
  }
  if (n % 4 === 2) await s3.deleteObject({ Bucket, Key: key })
  if (n % 4 !== 3) return
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key: key })
  for (const PartNumber of [1, 9]) await s3.uploadPart({ Bucket, Key: key, UploadId, PartNumber, Body: Buffer.alloc(n) })
  stored.push({ key, kind: 'uploads', size: 2 * n })
}

beforeAll(async () => {
  const uids = Object.keys(users)
  cluster = await Cluster.start({ osds: 1, store: 'memory', buckets: [Bucket], users: uids.map((uid) => ({ uid })), dashboard: true })
  s3 = new S3(cluster.s3)
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  const keys = FOLDERS.flatMap((folder) => NAMES.map((name) => folder + name)).filter((key) => key !== '')
  await forEachLimit(keys.entries(), 8, ([n, key]) => fill(key, n + 1))
  // More than one page of versions, and more folders than a report names.
  const many = Array.from({ length: 345 }, (_, n) => `many/${n % 115}/item ${n}`)
  await forEachLimit(many.entries(), 8, ([n, key]) => fill(key, 4 * n + 1))
  const Resource = [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`]
  const Statement = uids.flatMap((uid) =>
    users[uid]!.statements.map((one) => ({ ...one, Resource, Principal: { AWS: `arn:aws:iam:::user/${uid}` } })),
  )
  await s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
})
afterAll(async () => {
  s3?.destroy()
  await cluster?.stop()
})

async function measure(api: ApiCaller, prefix: string, bucket = Bucket): Promise<SpaceReport> {
  const events = await (await api(`browse/buckets/space?${new URLSearchParams({ bucket, prefix })}`)).text()
  return JSON.parse(events.slice(events.lastIndexOf('\ndata: ') + '\ndata: '.length))
}

async function search(api: ApiCaller, prefix: string, text: string): Promise<SearchPage[]> {
  const pages: SearchPage[] = []
  for (let cursor: string | undefined = ''; cursor !== undefined; cursor = pages.at(-1)?.next)
    pages.push(
      (await (
        await api(`browse/buckets/search?${new URLSearchParams({ bucket: Bucket, prefix, search: text, cursor })}`)
      ).json()) as SearchPage,
    )
  return pages
}

describe.for(Object.entries(users))('the user %s', ([uid, { sees }]) => {
  let api: ApiCaller
  beforeAll(async () => {
    const { accessKeyId, secretAccessKey } = cluster.s3.users[uid]!.credentials
    api = await apiCaller({ url: cluster.dashboard.url, accessKey: accessKeyId, secretKey: secretAccessKey })
  })

  function expectSpace(space: Space, includes: (key: string) => boolean): void {
    for (const kind of spaceKinds) {
      const all = stored.filter((one) => one.kind === kind && includes(one.key))
      const seen = all.filter(({ key }) => sees(key, kind))
      expect(space[kind].bytes).toBe(seen.reduce((sum, { size }) => sum + size, 0))
      if (seen.length < all.length || uid === 'everything') expect(space[kind].isPartial).toBe(seen.length < all.length)
    }
  }

  test.for(['', 'a/', 'many/', '+ %41/'])("gets the sizes in '%s' that it may list, and the rest as unknown", async (prefix) => {
    const { total, files, folders, others, isOver, error } = await measure(api, prefix)
    const isInFolder = (key: string): boolean => key.startsWith(prefix) && key.includes('/', prefix.length)
    expect([isOver, error]).toEqual([true, undefined])
    expectSpace(total, (key) => key.startsWith(prefix))
    expectSpace(files, (key) => key.startsWith(prefix) && !isInFolder(key))
    for (const { name, space } of folders) expectSpace(space, (key) => key.startsWith(prefix + name))
    if (uid !== 'everything') return
    expectSpace(others.space, (key) => isInFolder(key) && !folders.some(({ name }) => key.startsWith(prefix + name)))
    if (prefix === 'many/')
      expect([folders.map(({ name }) => name), others.count]).toEqual([Array.from({ length: 100 }, (_, n) => `${114 - n}/`), 15])
  })

  test.for([
    ['', 'ITEM', /item \d+$/],
    ['', 'report', /REPORT\.pdf$/],
    ['a/', 'mÜll', /ller$/],
    ['', 'STRASSE', /straße$/],
    ['', '7/item', /7\/item/],
  ] as const)("finds in '%s' each object with '%s' that it may list, once", async ([prefix, text, pattern]) => {
    const pages = await search(api, prefix, text)
    const visible = stored.filter(({ key, kind }) => kind === 'current' && key.startsWith(prefix) && sees(key, kind))
    const found = pages.flatMap(({ entries }) => entries.filter(({ kind }) => kind === 'file').map(({ name }) => prefix + name))
    expect(found.sort()).toEqual(
      visible
        .map(({ key }) => key)
        .filter((key) => pattern.test(key))
        .sort(),
    )
    expect(pages.reduce((sum, { read }) => sum + read, 0)).toBe(visible.length)
    expect(pages.some(({ skipped }) => skipped > 0)).toBe(uid === 'nothing' || (uid === 'folders' && prefix === ''))
  })
})

test('a matching folder is found once, without its contents, even if a step ends inside it', async () => {
  const entries = (await search(await apiCaller(cluster.dashboard), '', 'm')).flatMap((page) => page.entries)
  expect(entries.filter(({ kind }) => kind === 'folder')).toEqual([{ kind: 'folder', name: 'many/' }])
  const [page] = await search(await apiCaller(cluster.dashboard), '', 'many')
  expect(page?.entries).toEqual([{ kind: 'folder', name: 'many/' }])
})

test('a step of a search ends after 5,000 names, however many follow', async () => {
  let count = 0
  const endless = (async () => {
    const Contents = Array.from({ length: 1000 }, () => ({ Key: String(++count).padStart(9, '0'), Size: 1 }))
    return { body: Buffer.from(xmlDocument('ListBucketResult', { IsTruncated: true, NextContinuationToken: 'more', Contents })) }
  }) as unknown as SendS3
  const page = await searchBelow(endless, { bucket: Bucket, prefix: '', text: 'absent', cursor: '' })
  expect([page, count]).toEqual([{ entries: [], read: 5000, skipped: 0, next: '000005000' }, 5000])
})

test('a missing bucket is an error and not an empty one, and a bad folder or cursor is refused', async () => {
  const api = await apiCaller(cluster.dashboard)
  expect((await measure(api, '', 'missing')).error).toContain('NoSuchBucket')
  for (const path of ['space?prefix=a', 'search?prefix=a&search=a', 'search?search=', 'search?prefix=a/&search=a&cursor=b'])
    expect([path, (await api(`browse/buckets/${path}&bucket=${Bucket}`)).status]).toEqual([path, 400])
})
