// Seeded names at the edge cases of UTF-8: valid, truncated and overlong characters, encoded surrogates, NULs and byte-order marks.
import { dice } from '../contract/store-model.ts'

const characters = '00 61 7f c280 c3a9 dfbf e0a080 e282ac ed9fbf ee8080 efbbbf efbfbd f0908080 f0908280 f09083bf f09f9880 f48fbfbf'
const others = '80 a9 ac bf c080 c3 e09fbf e2 e282 eda080 edb280 f08fbfbf f090 f09082 f4908080 f5 ff'
const pieces = `${characters} ${others}`.split(' ')

/** Returns `count` distinct, non-empty keys in byte order. */
export function edgeCaseKeys(seed: number, count: number): Buffer[] {
  const d = dice(seed)
  const found = new Set<string>()
  while (found.size < count) found.add(Array.from({ length: 1 + d.below(4) }, () => pieces[d.below(pieces.length)]).join(''))
  return [...found].sort().map((hex) => Buffer.from(hex, 'hex'))
}
