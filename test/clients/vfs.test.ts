// mountVfs on versions of Node with and without node:vfs.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mountVfs } from '../../src/cephfs/mod.ts'
import { root, run } from '../support/program.ts'

const fetched = join(root, '.tmp', 'clients', 'node-26', 'node_modules', '.bin', 'node')
const node = existsSync(fetched) ? fetched : process.execPath

test('node:fs answers below the mount point as it does on a disk, and refuses what cannot wait', async (context) => {
  if ((await run(node, ['--experimental-vfs', '-e', "require('node:vfs')"])).code !== 0) {
    process.stderr.write('node:vfs is skipped: it needs Node 26\n')
    context.skip('it needs Node 26')
  }
  const { stdout, stderr } = await run(node, ['--experimental-vfs', join(import.meta.dirname, 'programs', 'vfs-round.ts')])
  expect(stdout, stderr).toBe('done\n')
})

test.skipIf(process.getBuiltinModule('node:vfs'))('without node:vfs the error says what is needed', async () => {
  await expect(mountVfs(undefined as never)).rejects.toThrow(
    /node:vfs is not available .* Node 26\.10 or later, started with --experimental-vfs/,
  )
})
