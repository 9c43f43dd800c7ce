// The generated API reference matches the declarations of the build.
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root, run } from '../support/program.ts'

test('the API reference is current', async () => {
  expect(await run(process.execPath, [join(root, 'scripts', 'gen-api.ts'), '--check'])).toMatchObject({ code: 0, stderr: '' })
})
