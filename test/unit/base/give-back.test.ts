// Who may free the memory of large data.
import { expect, test } from 'vitest'
import { GIVE_BACK_MIN, giveBack, giveBackReceived, markReceived } from '../../../src/base/mod.ts'

test('received data is freed by the one who took it, and by no reader', () => {
  const data = new Uint8Array(GIVE_BACK_MIN)
  markReceived(data)
  giveBack(data)
  expect(data.length).toBe(GIVE_BACK_MIN)
  giveBackReceived(data)
  expect(data.length).toBe(0)
})
test('data that may share its buffer stays', () => {
  const data = new Uint8Array(GIVE_BACK_MIN)
  giveBackReceived(data)
  expect(data.length).toBe(GIVE_BACK_MIN)
})
