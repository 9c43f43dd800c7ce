// The cluster of the whole run, which setup.ts has started: a file that uses it starts nothing.
import { sharedCluster } from 'sepiola/vitest'
import { expect, test } from 'vitest'
import { Avatars } from './avatars.ts'

test('reset empties the cluster of the run', async () => {
  const avatars = new Avatars()
  await avatars.save('ada', 'a picture')
  expect(await avatars.users()).toEqual(['ada'])
  await sharedCluster().reset()
  expect(await avatars.users()).toEqual([])
})
