// Copies from object to object on a cluster of OSDs, through librados' own calls.
import { describe, expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { cleanCluster, codeOf, POOL, text } from '../harness.ts'

describe('copies from object to object', () => {
  test('bytes, xattrs and omap come across PGs, and replace what was there; a version must be the one named', async () => {
    const cluster = await cleanCluster({ seed: 11, pgNum: 8 })
    const io = cluster.client().ioctx()
    const story = async (): Promise<void> => {
      const big = Buffer.alloc(9 << 20, 'abcdefgh')
      await io.writeFull('source', big)
      await io.setXattr('source', 'x', 'of the source')
      await io.omapSetHeader('source', utf8('header'))
      await io.omapSet(
        'source',
        Array.from({ length: 2500 }, (_, i) => [`k${i}`, `v${i}`] as const),
      )
      const { version } = await io.stat('source')
      await io.operate('target', (op) =>
        op
          .writeFull(utf8('old'))
          .setXattr('y', 'old')
          .omapSet([['old', 'old']]),
      )
      for (const name of ['target', 'other', 'third', 'fourth']) {
        await io.copyFrom(name, io, 'source', { version })
        expect(Buffer.compare(await io.read(name), big)).toBe(0)
        expect([...(await io.getXattrs(name)).keys()]).toEqual(['x'])
        expect(text(await io.omapGetHeader(name))).toBe('header')
        const keys: string[] = []
        for await (const [key] of io.omapEntries(name)) keys.push(key)
        expect(keys).toHaveLength(2500)
        expect(keys).not.toContain('old')
      }
      expect(await codeOf(io.copyFrom('target', io, 'source', { version: version - 1 }))).toBe('ERANGE')
      expect(await codeOf(io.copyFrom('target', io, 'source', { version: version + 1 }))).toBe('EOVERFLOW')
      expect(await codeOf(io.copyFrom('target', io, 'nothing'))).toBe('ENOENT')
      expect(await codeOf(io.operate('t', (op) => op.copyFrom(io, 'source').copyFrom(io, 'target')))).toBe('EINVAL')
      expect(await codeOf(io.operate('target', (op) => op.assertVersion(1).copyFrom(io, 'source')))).toBe('ERANGE')
      // An object copied onto itself, and two onto one another at the same time.
      await io.copyFrom('source', io, 'source')
      expect(Buffer.compare(await io.read('source'), big)).toBe(0)
      await io.writeFull('left', utf8('L'))
      await io.writeFull('right', utf8('R'))
      const crossed = Array.from({ length: 6 }, (_, i) => (i % 2 ? io.copyFrom('left', io, 'right') : io.copyFrom('right', io, 'left')))
      await Promise.all([...crossed, io.append('left', utf8('!')), io.read('right')])
      expect(text(await io.read('right'))).toMatch(/^[LR]!?$/)
    }
    await cluster.world.run(story(), 120_000)
    expect(await cluster.differences()).toEqual([])
  })

  test('from a snapshot and from under another locator key; what is written under snapshots keeps its clones', async () => {
    const cluster = await cleanCluster({ seed: 11, pgNum: 8 })
    const io = cluster.client().ioctx()
    const story = async (): Promise<void> => {
      await io.writeFull('a', utf8('then'))
      await io.writeFull('b', utf8('kept'))
      const snap = await io.createSelfManagedSnap()
      const under = io.withSnapContext({ seq: snap, snaps: [snap] })
      await under.writeFull('a', utf8('now'))
      await under.copyFrom('b', io.withSnap(snap), 'a')
      expect(text(await io.read('b'))).toBe('then')
      expect(text(await io.withSnap(snap).read('b'))).toBe('kept')
      await io.withLocatorKey('there').writeFull('a', utf8('elsewhere'))
      await under.copyFrom('b', io.withLocatorKey('there'), 'a')
      expect(text(await io.read('b'))).toBe('elsewhere')
    }
    await cluster.world.run(story(), 60_000)
    expect(await cluster.differences()).toEqual([])
  })

  test('continue when the primary of the source, or of the copy, dies', async () => {
    for (const victim of ['source', 'target']) {
      const cluster = await cleanCluster({ seed: 31, pgNum: 8 })
      const io = cluster.client().ioctx()
      const big = Buffer.alloc(20 << 20, 'wxyz')
      await cluster.world.run(io.writeFull('source', big), 60_000)
      const pg = cluster.mon.map.objectToPg(POOL, { name: victim })
      const primary = pg ? cluster.mon.map.pgToUpActing(pg).actingPrimary : -1
      let done = false
      const copying = io.copyFrom('target', io, 'source').then(() => {
        done = true
      })
      await cluster.world.run(new Promise<void>((done) => cluster.world.scheduler.after(4, undefined, 'world', () => done())))
      expect(done).toBe(false)
      cluster.kill(primary)
      await cluster.world.run(copying, 120_000)
      expect(Buffer.compare(await cluster.world.run(io.read('target'), 60_000), big)).toBe(0)
      await cluster.start(primary)
      await cluster.waitClean()
      expect(await cluster.differences()).toEqual([])
    }
  })
})
