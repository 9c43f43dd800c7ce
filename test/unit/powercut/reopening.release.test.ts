// Cuts the power after every file operation of a LevelDB store that is killed and opened again.
import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { Disk, nameRules } from '../../powercut/disk.ts'
import { readJournals } from '../../powercut/journal.ts'
import { canRecord, makeWorkFolder, prepareRecorder } from '../../powercut/recording.ts'

const WRITER = join(import.meta.dirname, '../../powercut/killed-store.ts')

test.runIf(await canRecord()).each(nameRules)('a store keeps its durable batches and reports no damage (names: %s)', async (rule) => {
  const folder = makeWorkFolder([])
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [root, cut] = [join(folder, 'recorded'), join(folder, 'cut')]
  const env = { ...process.env, ...prepareRecorder(folder, root, 0) }
  const durable = ['first', 'second', 'third'].map((key) => {
    const { stdout, stderr, signal } = spawnSync(process.execPath, [WRITER, join(root, 'db'), key], { env, encoding: 'utf8' })
    expect(signal, stderr).toBe('SIGKILL')
    return { key, since: Number(stdout) }
  })
  const notes = readJournals(env.POWERCUT_JOURNALS)
  const moments = notes.filter(({ at }) => durable.some(({ since }) => since <= at))
  expect(moments.length).toBeGreaterThan(50)
  const disk = new Disk(root, notes, rule)
  const random = new SimRandom(1, 'cuts')
  const problems: string[] = []
  for (const [i, { at }] of moments.entries()) {
    disk.advance(at)
    for (const survivors of ['nothing', 'some'] as const) {
      const report = (problem: string): void => void problems.push(`cut ${i}, ${survivors}: ${problem}`)
      disk.rebuild(cut, survivors, random)
      const kv = await nodeKv.open(join(cut, 'db'), { onRepair: (what) => report(`repaired ${what}`), onDamage: report })
      for (const { key, since } of durable) if (since <= at && !kv.get(Buffer.from(key))) report(`${key} is gone`)
      await kv.close()
    }
  }
  expect(problems).toEqual([])
})
