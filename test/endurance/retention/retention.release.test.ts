// No daemon or client keeps a small view of a shared buffer for long. main.ts has its own process, so that it sees only the cluster's views.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

test.each([
  ['block', 'sepiola'],
  ['memory', 'ceph'],
])(
  'small changes pin no buffers, with the %s store and a client of the %s protocol',
  async (...words) => {
    const { stdout } = await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'main.ts'), ...words])
    expect(JSON.parse(stdout)).toEqual([])
  },
  600_000,
)
