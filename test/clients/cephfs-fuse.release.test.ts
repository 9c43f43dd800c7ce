// Everyday programs on ceph-fuse. Each must report, and leave behind, the same as on a local disk.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { FILES_CLUSTER_ARGS, mayUseFuse, mountFuse, takeOver } from '../support/ceph-files.ts'
import { CephPrograms, lacks } from '../support/ceph-programs.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { UpCluster } from '../support/program.ts'

const SCRIPT = join(import.meta.dirname, 'programs/everyday-files.sh')
const INCREMENTS = 8
const isMissing = (await lacks('ceph-fuse', 'fusermount', 'git', 'rsync', 'sqlite3', 'setfattr')) || !mayUseFuse()

describe.skipIf(isMissing)('ceph-fuse', () => {
  let cluster: UpCluster
  let ceph: CephPrograms
  const mounts = new AsyncDisposableStack()
  /** The second mount has nothing in its cache, so it shows what the cluster has stored. */
  let first: string
  let second: string
  const folder = (...names: string[]): string => {
    mkdirSync(join(...names), { recursive: true })
    return join(...names)
  }
  const script = (...args: string[]): Promise<string> => ceph.ok('bash', SCRIPT, ...args)

  beforeAll(async () => {
    cluster = await UpCluster.start(FILES_CLUSTER_ARGS, commandsInside)
    ceph = new CephPrograms(cluster.dir)
    await script('source', folder(cluster.dir, 'source'))
    first = mounts.use(await mountFuse(cluster, 'first')).path
    second = mounts.use(await mountFuse(cluster, 'second')).path
  })
  afterAll(() => mounts.disposeAsync().finally(() => cluster?.stop()))

  test.each(['git', 'tar', 'rsync', 'sqlite'])('%s has the same results as on a local disk', async (work) => {
    const [source, local] = [join(cluster.dir, 'source'), folder(cluster.dir, 'local', work)]
    expect(await script(work, source, folder(first, work))).toBe(await script(work, source, local))
    const expected = await script('describe', local)
    expect(expected.split('\n').length).toBeGreaterThan(6)
    for (const mount of [second, first]) expect(await script('describe', join(mount, work))).toBe(expected)
  })

  test('SQLite on two mounts loses no update, even through a takeover', async () => {
    // ceph-fuse invalidates the kernel's page cache in the background, so a lock alone does not make it current.
    await using one = await mountFuse(cluster, 'one', '--fuse-disable-pagecache=true')
    await using other = await mountFuse(cluster, 'other', '--fuse-disable-pagecache=true')
    const sql = (mount: string, text: string): Promise<string> =>
      ceph.ok('sqlite3', '-bail', '-cmd', '.timeout 100000', join(mount, 'shared.db'), text)
    await sql(one.path, 'create table counter (n); insert into counter values (0);')
    const writers = () =>
      [one, other].map(({ path }) => sql(path, 'begin immediate; update counter set n = n + 1; commit;'.repeat(INCREMENTS)))
    await Promise.all(writers())
    await Promise.all([...writers(), takeOver(cluster)])
    expect(await sql(other.path, 'pragma integrity_check; select n from counter;')).toBe(`ok\n${4 * INCREMENTS}\n`)
  })
})
