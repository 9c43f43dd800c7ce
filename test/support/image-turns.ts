// A clone that Sepiola's library and Ceph's librbd both have open and change in random turns. The reads of both must match a model.
import { expect } from 'vitest'
import { SimRandom } from '../../src/env/sim/mod.ts'
import type { IoCtx } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import type { Librbd } from './librbd.ts'

const SECTOR = 512
const SECTORS = 64

export function expectBytes(found: Uint8Array, expected: Uint8Array, what = 'the image'): void {
  const differsAt = expected.findIndex((byte, at) => found[at] !== byte)
  expect({ length: found.length, differsAt }, what).toEqual({ length: expected.length, differsAt: -1 })
}

export async function changeInTurns(io: IoCtx, librbd: Librbd, seed: number, steps: number): Promise<void> {
  const random = new SimRandom(seed, 'turns')
  const [parent, name] = [`parent-${seed}`, `turns-${seed}`]
  let bytes = Buffer.from(random.bytes(SECTORS * SECTOR)).fill(0, 4096, 12_288)
  await RBD.create(io, parent, bytes.length, { order: 12 })
  {
    await using base = await Image.open(io, parent)
    await base.write(0, bytes)
    await base.createSnapshot('base')
  }
  await RBD.clone(io, parent, 'base', io, name, { cloneFormat: 2, ...(seed % 2 ? { stripeUnit: 1024, stripeCount: 2 } : {}) })
  await using image = await Image.open(io, name)
  const snaps = new Map<string, Buffer>()
  const log = [`seed ${seed}`]
  let flat = false

  for (let step = 1; step <= steps; step++) {
    const ours = random.below(2) === 0
    const turn = (here: () => Promise<unknown>, method: string, ...args: (string | number)[]): Promise<unknown> => {
      log.push(`${ours ? 'sepiola' : 'librbd'} ${method} ${args}`)
      if (ours) return here()
      return method === 'write' ? librbd.fill(name, offset, length, step) : librbd.call(name, method, ...args)
    }
    const offset = SECTOR * random.below(bytes.length / SECTOR)
    const length = Math.min(bytes.length - offset, SECTOR * (1 + random.below(20)))
    const [snap, shown] = [...snaps][random.below(snaps.size || 1)] ?? []
    const dice = random.below(16)
    if (dice < 3) {
      await turn(() => image.createSnapshot(`s${step}`), 'create_snap', `s${step}`)
      snaps.set(`s${step}`, Buffer.from(bytes))
    } else if (dice < 5) {
      await turn(() => image.discard(offset, length), 'discard', offset, length)
      bytes.fill(0, offset, offset + length)
    } else if (dice < 7) {
      const size = SECTOR * (SECTORS / 2 + random.below(SECTORS))
      await turn(() => image.resize(size), 'resize', size)
      bytes = Buffer.concat([bytes], size)
    } else if (dice === 7 && snap) {
      await turn(() => image.removeSnapshot(snap), 'remove_snap', snap)
      snaps.delete(snap)
    } else if (dice === 8 && snap && shown) {
      // librbd does not request the lock for a rollback.
      if (!ours) await image.session.releaseLock()
      await turn(() => image.rollback(snap), 'rollback_to_snap', snap)
      bytes = Buffer.from(shown)
    } else if (dice === 9 && !flat && step > steps / 2) {
      await turn(() => image.flatten(), 'flatten')
      flat = true
    } else {
      await turn(() => image.write(offset, Buffer.alloc(length, step)), 'write', offset, length)
      bytes.fill(step, offset, offset + length)
    }
    expectBytes(await image.read(0, image.size), bytes, `sepiola after ${log.join('; ')}`)
    expectBytes(await librbd.read(name), bytes, `librbd after ${log.join('; ')}`)
  }

  for (const [snapshot, then] of snaps) {
    const what = `${snapshot} after ${log.join('; ')}`
    await using at = await Image.open(io, name, { snapshot })
    expectBytes(await at.read(0, at.size), then, `sepiola, ${what}`)
    expectBytes(await librbd.read(name, snapshot), then, `librbd, ${what}`)
    const patched = Buffer.concat([then], bytes.length)
    for await (const { offset, length } of image.diffIterate({ fromSnapshot: snapshot }))
      bytes.copy(patched, offset, offset, offset + length)
    expectBytes(patched, bytes, `the diff from ${what}`)
  }
  expect([await image.checkObjectMap(), await librbd.call(name, 'flags')], log.join('; ')).toEqual([0, 0])
  await librbd.close(name)
}
