// A copy of the Node executable that only one build of Sepiola runs. PSS divides each page among all processes that map it. With the
// original, the benchmark and every other Node program on the machine would carry a part of Sepiola's memory.
import { closeSync, copyFileSync, fsyncSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export function privateNode(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
  process.once('exit', () => rmSync(folder, { recursive: true }))
  const copy = join(folder, 'node')
  copyFileSync(process.execPath, copy)
  // Otherwise the kernel would write it during a measurement.
  const fd = openSync(copy, 'r')
  fsyncSync(fd)
  closeSync(fd)
  return copy
}
