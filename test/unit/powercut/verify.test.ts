import { expect, test } from 'vitest'
import { type Change, contentOf } from '../../powercut/content.ts'
import { verifyApi } from '../../powercut/verify.ts'

const key = 's3-5-2'
const change = (version: number): Change => ({ api: 's3', key, version })

// Version 4 is a deletion. Each outcome gives the version that is read, and whether the key is listed before and after the read.
test.each([
  { acknowledged: 2, accepted: ['2 true true', '3 true true'] },
  { acknowledged: 3, accepted: ['3 true true', '4 false false'] },
  { acknowledged: 4, accepted: ['4 false false', '5 false true', '5 true true'] },
])('after version $acknowledged, only $accepted are accepted', async ({ acknowledged, accepted }) => {
  const found: string[] = []
  for (const version of [1, 2, 3, 4, 5, 6])
    for (const before of [false, true])
      for (const after of [false, true]) {
        const listings = [before, after]
        const api = {
          write: async () => {},
          read: async () => (version === 4 ? undefined : contentOf(change(version))),
          list: async () => new Set(listings.shift() ? [key] : []),
        }
        const problems = await verifyApi('s3', Promise.resolve(api), [change(acknowledged)])
        if (problems.length === 0) found.push(`${version} ${before} ${after}`)
      }
  expect(found).toEqual(accepted)
})
