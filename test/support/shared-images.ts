// Images between Sepiola's library and Ceph's librbd: each opens and changes what the other made, also at the same time.

import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { childrenKeys, encode, list, str, trashSnapDetails } from '../../src/ceph/encoding/mod.ts'
import { type IoCtx, Rados } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { joinParent } from '../../src/rbd/records/children.ts'
import { setSnap } from '../../src/rbd/records/header.ts'
import type { CephHost } from './ceph-host.ts'
import { changeInTurns, expectBytes } from './image-turns.ts'
import { Librbd } from './librbd.ts'
import { ServeProcess } from './nbd-serve.ts'
import { spawn } from './program.ts'

const BLOCK = 4096
const SIZE = 16 * BLOCK
const DATA = randomBytes(SIZE)
const block = (byte: number): Buffer => Buffer.alloc(BLOCK, byte)

/**
 * Defines the tests in the current suite. The cluster has the pools 'rbd' and 'data'. Only Sepiola's object class reads the records of earlier
 * releases, so their tests do not apply to real Ceph.
 */
export function defineSharedImages(kind: 'sepiola' | 'ceph', started: () => { host: CephHost; rados: Rados }): void {
  const isSepiola = kind === 'sepiola'
  let host: CephHost
  let rados: Rados
  let io: IoCtx
  let librbd: Librbd
  const theirs = (line: string): Promise<string> => host.theirs('rbd', ...line.split(' '))
  const ours = (line: string): Promise<string> => host.ours('rbd', ...line.split(' '))
  const filled = async (name: string): Promise<Image> => {
    await RBD.create(io, name, SIZE, { order: 12 })
    const image = await Image.open(io, name)
    await image.write(0, DATA)
    return image
  }

  /** An owner of each kind writes and gets the signal. Their watches run out during the other tests. */
  async function silenceOwners(signal: NodeJS.Signals) {
    const [ofLibrbd, ofSepiola] = [`librbd-${signal}`, `sepiola-${signal}`]
    for (const name of [ofLibrbd, ofSepiola]) await RBD.create(io, name, 2 * BLOCK, { order: 12 })
    const owner = new Librbd(host)
    await owner.fill(ofLibrbd, 0, BLOCK, 1)
    owner.child.kill(signal)
    const server = await ServeProcess.start(host, [ofSepiola, '--port', '0'])
    const guest = spawn('qemu-io', ['-f', 'raw', server.uri(`rbd/${ofSepiola}`)])
    host.endWith(guest)
    let said = ''
    guest.stdout.on('data', (chunk) => {
      said += chunk
    })
    const guestWrites = (byte: number, answer: RegExp): Promise<void> => {
      guest.stdin.write(`write -P ${byte} 0 ${BLOCK}\n`)
      return expect.poll(() => said, { timeout: 60_000 }).toMatch(answer)
    }
    await guestWrites(1, /wrote/)
    server.child.kill(signal)
    return { ofLibrbd, ofSepiola, owner, server, guestWrites }
  }
  const silenced = new Map<string, Awaited<ReturnType<typeof silenceOwners>>>()

  beforeAll(async () => {
    ;({ host, rados } = started())
    io = await rados.openPool('rbd')
    librbd = new Librbd(host)
  })

  test('each kind sees the lock of the other', async () => {
    await Promise.all((['SIGKILL', 'SIGSTOP'] as const).map(async (signal) => silenced.set(signal, await silenceOwners(signal))))
    expect(await ours('lock ls librbd-SIGSTOP')).toMatch(/client\.\d+ +auto \d+/)
    expect(await theirs('lock ls sepiola-SIGSTOP')).toMatch(/client\.\d+ +auto \d+/)
  })

  test.each([
    ['sepiola', ours, theirs],
    ['ceph', theirs, ours],
  ])('what %s makes in a namespace, striped over a data pool, the other reads, clones, restores and removes', async (kind, one, other) => {
    const [space, image] = [`rbd/${kind}`, `rbd/${kind}/disk`]
    await one(`namespace create ${space}`)
    await expect(other(`namespace create ${space}`)).rejects.toThrow(/exists/)
    const file = join(host.dir, `${kind}.txt`)
    writeFileSync(file, DATA.toString('hex'))
    await one(`import ${file} ${image} --object-size 16K --stripe-unit 4K --stripe-count 4 --data-pool data`)
    await one(`image-meta set ${image} colour grün`)
    await one(`snap create ${image}@s`)
    await other(`clone ${image}@s rbd/of-${kind} --rbd-default-clone-format 2`)
    for (const line of [`info ${image}`, `info of-${kind}`, `children ${image}@s`, `image-meta list of-${kind}`]) {
      expect(JSON.parse(await ours(`${line} --format json`))).toEqual(JSON.parse(await theirs(`${line} --format json`)))
    }
    await one(`snap rm ${image}@s`)
    for (const either of [one, other]) {
      await expect(either(`rm ${image}`)).rejects.toThrow(/clones/)
      expect(await either(`export of-${kind} -`)).toBe(DATA.toString('hex'))
    }
    await other(`rm of-${kind}`)
    expect(await one(`snap ls -a ${image}`)).toBe('')
    await one(`trash mv ${image}`)
    await other(`trash restore ${space}/${(await other(`trash ls ${space}`)).split(' ')[0]}`)
    await other(`rm ${image}`)
    await other(`namespace rm ${space}`)
    await expect(theirs(`ls ${space}`)).rejects.toThrow(/does not exist/)
  })

  test.each(isSepiola ? [2, 57] : [57])(
    'random changes in turns leave the same bytes, snapshots and object map for both (seed %i)',
    (seed) => changeInTurns(io, librbd, seed, 40),
  )

  test('two busy writers take turns, and a busy owner does what librbd asks for', async () => {
    await using base = await filled('busy-base')
    await base.createSnapshot('s')
    await RBD.clone(io, 'busy-base', 's', io, 'busy', { cloneFormat: 2 })
    await using image = await Image.open(io, 'busy')
    let last = 0
    let stop = false
    const writing = (async () => {
      while (!stop) await image.write(0, block(++last))
    })()
    try {
      for (let n = 1; n <= 5; n++) await librbd.fill('busy', BLOCK, BLOCK, n)
      await librbd.call('busy', 'resize', 2 * SIZE)
      await image.write(SIZE, block(0))
      await librbd.call('busy', 'sparsify', BLOCK)
      await expect(io.stat(image.session.view.oid(SIZE / BLOCK))).rejects.toMatchObject({ code: 'ENOENT' })
      for (const snap of ['kept', 'gone']) await librbd.call('busy', 'create_snap', snap)
      await librbd.call('busy', 'remove_snap', 'gone')
      await librbd.call('busy', 'flatten')
      await librbd.call('busy', 'rebuild_object_map')
      await librbd.call('busy', 'metadata_set', 'key', 'value')
    } finally {
      stop = true
      await writing
    }
    expect([image.snapshots().map(({ name }) => name), image.metadata.get('key'), await base.children()]).toEqual([['kept'], 'value', []])
    expectBytes(await librbd.read('busy'), Buffer.concat([block(last), block(5), DATA.subarray(2 * BLOCK)], 2 * SIZE))

    // Without a writer that would take it back, the lock shows who did the work.
    await image.write(0, block(1))
    await librbd.call('busy', 'create_snap', 'calm')
    expect(image.session.lockHeld).toBe(true)
    await image.write(3 * BLOCK + 1, Uint8Array.of(1))
    expect(await librbd.run("changed('busy', 'calm', True)")).toEqual([[3 * BLOCK, BLOCK, true]])
  })

  test('an owner that keeps the lock on purpose is respected', async () => {
    await using image = await filled('kept')
    await librbd.run("image('kept').lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE)")
    await expect(image.write(0, block(1))).rejects.toThrow(/refuses to release it/)
    await librbd.call('kept', 'lock_release')
    await image.write(0, block(1))
  })

  test('neither unprotects a snapshot under a clone of the other, or of an earlier release', async () => {
    await using base = await filled('base')
    // From 128 on the key that lists the clones is no text.
    while (Math.max(...(await Promise.all(Array.from({ length: 32 }, () => io.createSelfManagedSnap())))) < 128);
    const snapId = await base.createSnapshot('s')
    await base.protectSnapshot('s')
    const bothRefuse = async (): Promise<void> => {
      await expect(base.unprotectSnapshot('s')).rejects.toMatchObject({ code: 'EBUSY' })
      await expect(librbd.call('base', 'unprotect_snap', 's')).rejects.toMatchObject({ code: 'EBUSY' })
    }
    await theirs('clone base@s data/child --rbd-default-clone-format 1')
    await bothRefuse()
    await RBD.remove(await rados.openPool('data'), 'child')
    const id = await RBD.clone(io, 'base', 's', io, 'child')
    await bothRefuse()
    if (isSepiola) {
      const [key, earlier] = childrenKeys({ poolId: io.poolId, imageId: base.id, snapId }) as [string, string]
      await io.operate('rbd_children', (op) => op.omapRmKeys([key]).omapSet([[earlier, encode(list(str), [id])]]))
      await bothRefuse()
    }
    await librbd.call('child', 'flatten')
    await librbd.call('base', 'unprotect_snap', 's')
    expectBytes(await librbd.read('child'), DATA)
  })

  if (isSepiola)
    test('a clone that an earlier release made across namespaces keeps its parent', async () => {
      await using base = await filled('far-base')
      const parent = { poolId: io.poolId, namespace: '', imageId: base.id, snapId: await base.createSnapshot('s'), headOverlap: SIZE }
      const far = io.withNamespace('far')
      await RBD.namespace.create(io, 'far')
      await RBD.create(far, 'clone', SIZE, {}, { parent, register: (id) => joinParent(far, parent, id) })
      expect(await base.children()).toHaveLength(1)
      await using clone = await Image.open(far, 'clone')
      expect(await theirs('children far-base@s')).toBe('rbd/far/clone\n')
      await librbd.call('far-base', 'remove_snap', 's')
      await clone.flatten()
      expectBytes(await clone.read(0, SIZE), DATA)
      expect(base.snapshots({ all: true })).toEqual([])
    })

  if (isSepiola)
    test('a snapshot that an earlier release had half removed hinders neither', async () => {
      const image = await filled('half')
      await image.createSnapshot('s')
      await image.close()
      const details = encode(trashSnapDetails, { name: 's' })
      await io.operate(image.session.oid, (op) => setSnap(op, { ...image.session.snap('s'), namespace: 'mirror', details }))
      for (const either of [ours, theirs]) expect(await either('snap ls -a half')).toContain('trash')
      await theirs('rm half')
    })

  test('a restricted key sees the clones in other pools, and clones a parent that it may only read', async () => {
    const connectAs = async (name: string, caps: string): Promise<Rados> => {
      const key = await host.theirs('ceph', 'auth', 'get-or-create-key', name, 'mon', 'profile rbd', 'osd', caps)
      return Rados.connect({ conf: host.env['CEPH_CONF'], name, key: key.trim() })
    }
    await RBD.create(io, 'golden', BLOCK)
    await theirs('snap create golden@s')
    await theirs('snap protect golden@s')
    await theirs('clone golden@s data/hidden --rbd-default-clone-format 1')
    await using owner = await connectAs('client.owner', 'profile rbd pool=rbd')
    {
      await using golden = await Image.open(await owner.openPool('rbd'), 'golden')
      await expect(golden.unprotectSnapshot('s')).rejects.toMatchObject({ code: 'EBUSY' })
    }
    await using reader = await connectAs('client.reader', 'profile rbd-read-only pool=rbd, profile rbd pool=data')
    const [parents, own] = [await reader.openPool('rbd'), await reader.openPool('data')]
    await RBD.clone(parents, 'golden', 's', own, 'visible', { cloneFormat: 2 })
    expect(await theirs('children golden@s')).toBe('data/hidden\ndata/visible\n')
    await RBD.remove(own, 'visible')
    expect(await theirs('children golden@s')).toBe('data/hidden\n')
  })

  test("a group's snapshot and the limit of snapshots hold for both", async () => {
    await using image = await filled('member')
    await librbd.run("rbd.RBD().group_create(io, 'g'), rbd.Group(io, 'g').add_image(io, 'member'), rbd.Group(io, 'g').create_snap('s')")
    await image.write(0, block(1))
    await image.rebuildObjectMap()
    expect([image.snapshots(), image.snapshots({ all: true })]).toMatchObject([[], [{ namespace: 'group' }]])
    await expect(RBD.remove(io, 'member')).rejects.toThrow(/belongs to a group/)
    await theirs('snap limit set member --limit 1')
    await expect(image.createSnapshot('more')).rejects.toMatchObject({ code: 'EDQUOT' })
    await theirs('group snap rollback g@s')
    expectBytes(await image.read(0, SIZE), DATA)
    await image.write(0, block(2))
    await theirs('group rm g')
    await image.createSnapshot('more')
    expect(image.opFeatures).toEqual([])
  })

  test('features that one switches under the other take effect', async () => {
    await using image = await filled('switched')
    await theirs('feature disable switched object-map exclusive-lock')
    await image.discard(0, BLOCK)
    await librbd.fill('switched', BLOCK, BLOCK, 2)
    await image.enableFeatures(['exclusive-lock', 'object-map', 'fast-diff'])
    await librbd.fill('switched', 0, BLOCK, 1)
    expect(await image.checkObjectMap()).toBe(0)
    await image.disableFeatures(['exclusive-lock', 'object-map', 'fast-diff'])
    await theirs('feature enable switched exclusive-lock object-map')
    expect(image.flags).toContain('object map invalid')
    await image.write(2 * BLOCK, block(3))
    await librbd.call('switched', 'rebuild_object_map')
    expect(image.flags).toEqual([])
    expectBytes(await librbd.read('switched'), Buffer.concat([block(1), block(2), block(3), DATA.subarray(3 * BLOCK)]))
  })

  test('a migrating image is refused until the migration is over', async () => {
    await (await filled('moving')).close()
    await theirs('migration prepare moving moved')
    await expect(Image.open(io, 'moved', { readOnly: true })).rejects.toThrow(/unsupported features: migrating/)
    expect(await RBD.trash.purge(io)).toEqual([])
    for (const step of ['execute', 'commit']) await theirs(`migration ${step} moved`)
    await using moved = await Image.open(io, 'moved')
    expectBytes(await moved.read(0, SIZE), DATA)
  })

  test.each(['SIGKILL', 'SIGSTOP'])('after %s an owner of either kind is shut out by the other', async (signal) => {
    const { ofLibrbd, ofSepiola, owner, server, guestWrites } = silenced.get(signal)!
    await librbd.fill(ofSepiola, BLOCK, BLOCK, 2)
    await using image = await Image.open(io, ofLibrbd)
    await image.write(BLOCK, block(2))
    expect((await io.lockInfo(`rbd_object_map.${image.id}`, 'rbd_lock')).lockers).toEqual([])
    if (signal === 'SIGSTOP') {
      for (const { child } of [owner, server]) child.kill('SIGCONT')
      await expect(owner.fill(ofLibrbd, 0, BLOCK, 9)).rejects.toMatchObject({ code: 'ESHUTDOWN' })
      await guestWrites(9, /write failed/)
    }
    for (const name of [ofLibrbd, ofSepiola]) expectBytes(await librbd.read(name), Buffer.concat([block(1), block(2)]))
  })
}
