// The size of a server's young generation, which all of its threads take from the process's command line.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { daemonState } from '../../src/datadir/daemon-state.ts'
import { SERVER_FOLDER } from '../../src/datadir/server-folder.ts'
import { runServer } from '../support/server.ts'

test.runIf(process.platform === 'linux')("it follows a given or saved memory limit, and yields to the user's own option", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-heap-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  async function sizesWith(variables: Record<string, string>, ...flags: string[]): Promise<string[]> {
    await using server = await runServer(join(folder, 'data'), variables, ...flags)
    expect((await fetch(`${server.API}/minio/health/live`)).status).toBe(200)
    const { pid } = daemonState(join(folder, 'data', SERVER_FOLDER), 'osd.0')
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')
    return words.filter((word) => word.startsWith('--max-semi-space-size'))
  }
  expect(await sizesWith({}, '--memory', '8G')).toEqual(['--max-semi-space-size=32'])
  expect(await sizesWith({})).toEqual(['--max-semi-space-size=32'])
  expect(await sizesWith({ NODE_OPTIONS: '--max-semi-space-size=2' })).toEqual([])
  expect(await sizesWith({ MINIO_MEMLIMIT: 'none' })).toEqual(['--max-semi-space-size=8'])
})
