// The `.meta` file of a subvolume.
import { expect, test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { MetaFile } from '../../../src/mgr/volumes/meta-file.ts'

test("a file that Python's configparser has written is read as Python reads it", () => {
  const file = MetaFile.parse('# note\n[GLOBAL]\nVersion: 2\n\n[USER_METADATA]\nshare = 50%%\nlines = a\n\t\n\tb = c\nempty = \n\n')
  expect(file.get('GLOBAL', 'version')).toBe('2')
  expect(Object.fromEntries(file.entries('USER_METADATA'))).toEqual({ share: '50%', lines: 'a\n\nb = c', empty: '' })
  expect(() => MetaFile.parse('version = 2\n')).toThrow('line 1')
})

test('any key and value is either refused or read back unchanged, and cannot change another section', () => {
  const random = new SimRandom(1, 'meta')
  const pieces = ['a', 'B', 'é', ' ', '\t', '\n', '\r', '%', '%%', '=', ':', '#', ';', '[', ']', '[GLOBAL]', 'state = x']
  const text = (): string => Array.from({ length: random.below(5) }, () => random.pick(pieces)).join('')
  let accepted = 0
  for (let round = 0; round < 20_000; round++) {
    const [section, key, value] = [`S_${random.pick(['a', '%%', ']', 'a=b'])}`, random.chance(0.5) ? 'key' : text(), text()]
    const file = new MetaFile()
    try {
      file.set(section, key, value)
    } catch {
      continue
    }
    accepted++
    file.set('GLOBAL', 'state', 'complete')
    const read = MetaFile.parse(file.toString())
    const found = JSON.stringify([read.entries(section), read.entries('GLOBAL')])
    if (found !== JSON.stringify([[[key.toLowerCase(), value]], [['state', 'complete']]]))
      expect.fail(`${JSON.stringify([key, value])} became ${found}`)
  }
  expect(accepted).toBeGreaterThan(2000)
})
