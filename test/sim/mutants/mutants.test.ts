// Checks that every mutant still matches the sources. `npm run tool -- mutants` checks whether the simulator detects them.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.ts'
import { planted } from './plant.ts'

test.each(mutants)('$name', (mutant) => {
  const read = (file: string): string => readFileSync(join(import.meta.dirname, '..', '..', '..', file), 'utf8')
  for (const [file, source] of planted(read, mutant)) expect(source).not.toBe(read(file))
})
