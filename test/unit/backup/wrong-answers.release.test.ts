// The backup commands against an S3 server that answers wrongly at each request in turn, and against a bucket that keeps versions.
import { isDeepStrictEqual } from 'node:util'
import { expect, test } from 'vitest'
import { createBackup, pruneBackups, Repository, s3Target, verifyBackups } from '../../../src/backup/mod.ts'
import { SepiolaError } from '../../../src/base/mod.ts'
import { BUCKET, MemoryBucket } from '../../backup-sweep/bucket.ts'
import { prepareSweep, SCENARIOS, type Subject } from '../../backup-sweep/scenarios.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { WrongAnswers } from '../../support/wrong-answers.ts'
import { clientOver } from '../rgw/s3-client/harness.ts'
import type { Files } from './clusters.ts'
import { backUp, env, kindOf, open, rados, restoreIntact, signal, texts } from './texts.ts'

function setUp() {
  const [bucket, wrong] = [new MemoryBucket(), new WrongAnswers()]
  const target = s3Target(clientOver(wrong.transport(bucket.transport())), BUCKET, '')
  const content = new Map<string, string>()
  const subject: Subject = {
    async change() {
      for (const [key, text] of texts(2, 1000 + content.size)) content.set(key, text)
      content.set(`text-${content.size}`, texts(1, 1000).get('key-0') as string)
    },
    create: async () => (await createBackup(await open(target), rados, { kinds: [kindOf(content)], signal })).id,
    verify: async (repair) => verifyBackups(await open(target), { repair, signal }),
    prune: async () => pruneBackups(await open(target), { keep: { last: 1 }, signal }),
    async restore() {
      const { id, restored } = await restoreIntact(target)
      return { id, isEqual: isDeepStrictEqual(restored, content) }
    },
  }
  return { bucket, wrong, target, subject }
}

test.each(SCENARIOS)('%s is right or fails, and deletes nothing intact', async (scenario) => {
  const { bucket, wrong, subject } = setUp()
  const sweep = await prepareSweep(subject, bucket, wrong)
  const { runs, failures } = await sweep(scenario)
  expect(failures).toEqual([])
  expect(runs).toBeGreaterThan(0)
})

test('a listing that always omits the latest backup, or all backups, stops a prune and a restore', async () => {
  const intact: Files = new Map()
  await backUp(intact, texts(5, 10))
  const { id } = await backUp(intact, texts(5, 20))
  const withoutCatalog = new Map([...intact].filter(([path]) => path !== 'catalog'))
  for (const isHidden of [(name: string) => name === id, (name: string) => name.includes('-')])
    for (const start of [intact, withoutCatalog]) {
      const files = new Map(start)
      const inner = memoryTarget(files)
      const target = { ...inner, list: async (folder: string) => (await inner.list(folder)).filter(({ name }) => !isHidden(name)) }
      await expect(pruneBackups(await open(target), { keep: { last: 1 }, signal })).rejects.toMatchObject({ code: 'EAGAIN' })
      if (start === intact) await expect(restoreIntact(target)).rejects.toThrow('the listing omits backups/')
      expect(files).toEqual(start)
    }
})

test('a listed file that cannot be found stops a prune and a repair, unless a prune has removed it', async () => {
  const before: Files = new Map()
  await backUp(before, texts(5, 10))
  const content = texts(5, 20)
  const { id } = await backUp(before, content)
  const files = new Map(before)
  const inner = memoryTarget(files)
  for (const lacking of ['backups/', 'index/', 'packs/']) {
    const read: typeof inner.read = (path, range) => inner.read(path.startsWith(lacking) ? 'nothing' : path, range)
    const repository = await open({ ...inner, read })
    await expect(pruneBackups(repository, { keep: { last: 1 }, signal })).rejects.toThrow('was listed, but cannot be found')
    await expect(verifyBackups(repository, { repair: true, signal })).rejects.toThrow('was listed, but cannot be found')
    expect(files).toEqual(before)
  }
  const stale = { ...inner, list: (folder: string) => memoryTarget(new Map([...before, ...files])).list(folder) }
  await pruneBackups(await open(stale), { keep: { last: 1 }, signal })
  expect(await verifyBackups(await open(stale), { signal })).toMatchObject({ problems: [], backups: [{ id, damaged: [] }] })
  expect((await restoreIntact(stale)).restored).toEqual(content)
})

test.each([0, 0.5, 0.999])('a connection that always changes the byte at %d of a response costs no data', async (place) => {
  const [intact, content] = [new Map() as Files, texts(40, 100)]
  await backUp(intact, content)
  for (const paths of [/^packs/, /^index/, /^(packs|index)/, /^(backups|copies)/, /^(?!sepiola|locks)/])
    for (const reads of ['whole', 'range', 'all']) {
      const inner = memoryTarget(new Map(intact))
      const read: typeof inner.read = async (path, range) => {
        const bytes = await inner.read(path, range)
        if (!paths.test(path) || reads === (range ? 'whole' : 'range')) return bytes
        return Uint8Array.from(bytes, (byte, at) => (at === Math.floor(place * bytes.length) ? byte ^ 1 : byte))
      }
      const repository = await open({ ...inner, read })
      const refused = (error: SepiolaError) => expect(['EAGAIN', 'EBADMSG']).toContain(error.code)
      await verifyBackups(repository, { repair: true, signal }).catch(refused)
      await pruneBackups(repository, { keep: { last: 1 }, signal }).catch(refused)
      expect((await restoreIntact(inner)).restored, `${paths}, ${reads}`).toEqual(content)
      expect((await inner.list('packs')).filter(({ name }) => name.endsWith('.tmp'))).toEqual([])
    }
})

test('a key file is not replaced although the listing is empty and a read has not found it', async () => {
  const files: Files = new Map()
  await backUp(files, texts(1, 10))
  const [before, inner] = [new Map(files), memoryTarget(files)]
  let lies = 2
  const target = {
    ...inner,
    list: async (folder: string) => (folder ? inner.list(folder) : []),
    read: (path: string) => (lies-- > 0 ? Promise.reject(new SepiolaError('ENOENT', path)) : inner.read(path)),
  }
  expect(await Repository.exists(target)).toBe(false)
  await expect(Repository.create(env, target, 'pass', 1)).rejects.toThrow('already contains a repository')
  expect(files).toEqual(before)
})

test.each([undefined, 'by its settings', 'by delete markers'] as const)('prune frees no space in a versioned bucket (%s)', async (how) => {
  const { bucket, target, subject } = setUp()
  bucket.versioning = how
  await subject.change()
  const remove = await subject.create()
  const { bytesFreed, bytesRetained, notes } = await pruneBackups(await open(target), { keep: {}, remove, signal })
  expect([bytesFreed > 0, bytesRetained > 0]).toEqual([!how, Boolean(how)])
  expect(notes).toEqual(how ? [expect.stringContaining('NoncurrentVersionExpiration')] : [])
})
