// An import that makes progress may take longer than its timeout. All time is virtual.
import { expect, test } from 'vitest'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { filled, Stage, stalledAfter, textOf } from '../../support/limits/stage.ts'

test('the timeout of an import limits only the time without progress', async () => {
  const { world, io } = await Stage.start('sepiola')
  const data = filled('x', 64)
  async function* slowly(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += 8) yield await world.sleep(200).then(() => bytes.subarray(at, at + 8))
  }
  const story = async (): Promise<void> => {
    await RBD.importRaw(io, 'raw', slowly(data), { timeoutMs: 300 })
    await using raw = await Image.open(io, 'raw')
    const exported = Buffer.concat(await Array.fromAsync(raw.exportReadable()))
    await RBD.importImage(io, 'whole', slowly(exported), { timeoutMs: 300 })
    await using whole = await Image.open(io, 'whole')
    expect(textOf(await whole.read(0, data.length))).toBe(textOf(data))
    await expect(RBD.importRaw(io, 'stalled', stalledAfter([data]), { timeoutMs: 300 })).rejects.toMatchObject({ code: 'ETIMEDOUT' })
    await world.sleep(200)
    expect((await RBD.list(io)).map(({ name }) => name)).toEqual(['raw', 'whole'])
  }
  await world.run(story(), 60_000)
})
