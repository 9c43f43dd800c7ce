// Invalid payloads are refused at the call. In a lower layer the error would be lost, and the call would never complete.
import { expect, test } from 'vitest'
import { ReadSteps, WriteSteps } from '../../../src/librados/objecter/ops.ts'
import type { Payload } from '../../../src/librados/types.ts'
import { TestCluster } from '../osd/harness.ts'

const wrong = ['text', null, undefined, 5, new ArrayBuffer(5), new Uint16Array(5), ['text'], {}] as unknown as Payload[]

test('data that is no bytes is a TypeError', () => {
  for (const data of wrong) {
    for (const step of ['write', 'writeFull', 'append'] as const) expect(() => new WriteSteps()[step](data)).toThrow(TypeError)
    expect(() => new WriteSteps().writeSame(data as Uint8Array, 0, 10)).toThrow(TypeError)
    expect(() => new ReadSteps().cmpExt(data as Uint8Array, 0)).toThrow(TypeError)
  }
  for (const value of [null, 5, {}, ['a']] as unknown as string[]) {
    expect(() => new WriteSteps().setXattr('name', value)).toThrow(TypeError)
    expect(() => new WriteSteps().omapSet([['key', value]])).toThrow(TypeError)
    expect(() => new WriteSteps().omapSetHeader(value as never)).toThrow(TypeError)
  }
})

test('keys and entries are lists: text is not one of its characters, nor an object an empty one', () => {
  for (const list of ['abc', { a: 'b' }, null, 5] as never[]) {
    expect(() => new WriteSteps().omapRmKeys(list)).toThrow(TypeError)
    expect(() => new WriteSteps().omapSet(list)).toThrow(TypeError)
    expect(() => new ReadSteps().omapGetByKeys(list)).toThrow(TypeError)
  }
  expect(new WriteSteps().omapRmKeys(new Set(['a', 'b'])).ops).toMatchObject([{ keys: ['a', 'b'] }])
})

test('a list of very many pieces is one payload', () => {
  const pieces = Array.from({ length: 150_000 }, () => new Uint8Array(1))
  expect(new WriteSteps().append(pieces).ops).toMatchObject([{ dataLen: 150_000 }])
})

test('steps that come later are refused, not lost', async () => {
  const io = new TestCluster(1, 1).client().ioctx()
  const build = async (op: { assertExists(): unknown }): Promise<void> => {
    op.assertExists()
    await undefined
    op.assertExists()
  }
  await expect(io.operate('o', build)).rejects.toThrow(/async/)
  await expect(io.operateRead('o', build as never)).rejects.toThrow(/async/)
})

test('a notify of text is a TypeError, and so is a watch without a handler', async () => {
  const cluster = new TestCluster(1, 1)
  const io = cluster.client().ioctx()
  await expect(io.notify('o', 'text' as never)).rejects.toThrow(TypeError)
  for (const handlers of [undefined, {}]) await expect(io.watch('o', handlers as never)).rejects.toThrow(TypeError)
})

test('a name or key that would be kept as another one is refused, wherever it stands', async () => {
  const io = new TestCluster(1, 1).client().ioctx()
  const half = 'r\ud83d'
  const refused = { code: 'EINVAL', message: expect.stringMatching(/is invalid: it contains an unpaired surrogate/) }
  await expect(io.writeFull(half, new Uint8Array(1))).rejects.toMatchObject(refused)
  await expect(
    io.operate('o', (op) =>
      op.omapSet([
        ['a', 'x'],
        [half, 'x'],
      ]),
    ),
  ).rejects.toMatchObject(refused)
  await expect(io.operate('o', (op) => op.omapRmRange('', half))).rejects.toMatchObject(refused)
  await expect(io.operate('o', (op) => op.setXattr(half, 'x'))).rejects.toMatchObject(refused)
  await expect(io.operate('o', (op) => op.copyFrom(io, half))).rejects.toMatchObject(refused)
  await expect(io.omapGet('o', { prefix: half })).rejects.toMatchObject(refused)
  await expect(io.omapGet('o', { after: half })).rejects.toMatchObject(refused)
  await expect(io.lockExclusive('o', half)).rejects.toMatchObject(refused)
  expect(() => io.withNamespace(half)).toThrow(/contains an unpaired surrogate/)
})
