// proto/generated is not in git, so it must follow the schemas by itself.
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { generateCodecs } from '../../../scripts/gen-proto.ts'

test('the codecs are generated again after a schema has changed or a file is gone, and not otherwise', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-proto-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  cpSync(join(import.meta.dirname, '../../../proto'), folder, { recursive: true })
  const codecs = join(folder, 'generated/sepiola.js')
  const { ino } = statSync(codecs)
  await generateCodecs(folder)
  expect(statSync(codecs).ino).toBe(ino)

  appendFileSync(join(folder, 'common.proto'), 'message Added { uint32 count = 1; }\n')
  await generateCodecs(folder)
  expect(readFileSync(codecs, 'utf8').includes('class Added {')).toBe(true)

  rmSync(join(folder, 'generated/api.js'))
  await generateCodecs(folder)
  expect(statSync(join(folder, 'generated/api.js')).size).toBeGreaterThan(0)
})
