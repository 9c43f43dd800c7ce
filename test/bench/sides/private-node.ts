// A copy of the Node executable that only one build of Sepiola runs. PSS divides each page among all processes that map it. With the
// original, the benchmark and every other Node program on the machine would carry a part of Sepiola's memory.
import { closeSync, copyFileSync, fsyncSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { scratchFolder } from '../scratch.ts'

export function privateNode(): string {
  const copy = join(scratchFolder(), 'node')
  copyFileSync(process.execPath, copy)
  // Otherwise the kernel would write it during a measurement.
  const fd = openSync(copy, 'r')
  fsyncSync(fd)
  closeSync(fd)
  return copy
}
