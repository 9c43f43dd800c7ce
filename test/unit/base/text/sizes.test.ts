// The errors for sizes that users write.
import { expect, test } from 'vitest'
import { parseSize } from '../../../../src/base/text/sizes.ts'

test.each([
  ['8P', 'less than 8P'],
  ['99999T', 'less than 8P'],
  ['much', 'expected a size such as'],
  ['0.5B', 'expected a size such as'],
])('%s is refused with its cause', (text, cause) => {
  expect(() => parseSize('--size', text, 'B')).toThrow(cause)
})
