// Temporary folders that last until the benchmark exits.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

let parent: string | undefined

export function scratchFolder(): string {
  if (parent === undefined) {
    const created = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
    process.once('exit', () => rmSync(created, { recursive: true }))
    parent = created
  }
  return mkdtempSync(join(parent, 'part-'))
}
