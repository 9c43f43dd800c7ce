// Two clients take turns at changing files, while a third client takes their caps away at arbitrary moments. The flushes that this forces
// cross replies from the MDS, whose sizes and times are then outdated.
import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { isExpected } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'
import { sized } from '../../../support/size.ts'

const STEPS = sized({ short: 400, long: 2000, campaign: 10_000 })
const [NEW, PATHS] = ['/new', ['/a', '/b']]
/** Times in seconds, long before and long after any write. */
const SET_TIMES = [1000, 4_000_000_000]

interface Expected {
  readonly text: string
  /** The modification time, if it was set after the last write. */
  readonly setTime?: number | undefined
}
type Change = (fs: FileSystem, path: string, before: Expected, random: SimRandom) => Promise<Expected>

const CHANGES: Record<string, Change> = {
  async replace(fs, path, _before, random) {
    const text = String(random.below(1e6))
    await fs.writeFile(NEW, text, { flush: random.chance(0.5) })
    await fs.rename(NEW, path)
    return { text }
  },
  append: (fs, path, { text }) => fs.appendFile(path, '+').then(() => ({ text: `${text}+` })),
  overwrite: (fs, path) => fs.writeFile(path, 'short').then(() => ({ text: 'short' })),
  chmod: (fs, path, before, random) => fs.chmod(path, random.pick([0o600, 0o644])).then(() => before),
  async link(fs, path, before) {
    await fs.link(path, NEW)
    await fs.unlink(NEW)
    return before
  },
  async utimes(fs, path, { text }, random) {
    const setTime = random.pick(SET_TIMES)
    await fs.utimes(path, setTime, setTime)
    return { text, setTime }
  },
}

const DISTURBANCES: Record<string, (fs: FileSystem, path: string) => Promise<unknown>> = {
  snapshots: (fs) => fs.mkdir('/.snap/s').then(() => fs.rmdir('/.snap/s')),
  stat: (fs, path) => fs.stat(path),
  reads: (fs, path) => fs.readFile(path),
}

async function pause(random: SimRandom, turnsMax: number): Promise<void> {
  for (let turns = random.below(turnsMax); turns > 0; turns--) await nextTurn()
}

test.each(Object.entries(DISTURBANCES))("contents and times stay right during another client's %s", async (name, disturb) => {
  const mds = await MdsHarness.create()
  onTestFinished(() => mds.stop())
  await using first = await FileSystem.mountOn(mds.port('client.a'))
  await using second = await FileSystem.mountOn(mds.port('client.b'))
  await using third = await FileSystem.mountOn(mds.port('client.c'))
  const model = new Map<string, Expected>(PATHS.map((path) => [path, { text: '' }]))
  for (const path of PATHS) await first.writeFile(path, '')
  let isDone = false

  async function keepDisturbing(random: SimRandom): Promise<void> {
    for (; !isDone; await pause(random, 12))
      await disturb(third, random.pick([NEW, ...PATHS])).catch((error) => assert.ok(isExpected(error, 'ENOENT'), error))
  }
  async function changeAndCheck(random: SimRandom): Promise<void> {
    const client = () => (random.chance(0.8) ? first : second)
    for (let step = 0; step < STEPS; step++) {
      const [path, [kind, change]] = [random.pick(PATHS), random.pick(Object.entries(CHANGES))]
      const expected = await change(client(), path, model.get(path)!, random)
      model.set(path, expected)
      await pause(random, 3)
      if (random.chance(0.5)) continue
      const { size, mtimeMs } = await client().stat(path)
      const found = { kind, size, text: await client().readFile(path, 'utf8'), setTime: SET_TIMES.find((time) => time === mtimeMs / 1000) }
      assert.deepEqual(found, { kind, size: expected.text.length, setTime: undefined, ...expected })
    }
  }
  const disturbing = keepDisturbing(new SimRandom(1, name))
  await Promise.all([changeAndCheck(new SimRandom(2, name)).finally(() => (isDone = true)), disturbing])
  expect(mds.failures).toEqual([])
})
