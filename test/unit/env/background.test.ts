// Stopping a script waits for the script itself, although its shell dies first. Its disk can then be unmounted.
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { processIdentity, startInBackground } from '../../../src/env/node/mod.ts'

async function start(onSigterm: string) {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  const log = openSync(join(dir, 'log'), 'a')
  const args = ['-e', `process.on('SIGTERM', () => { ${onSigterm} }); setTimeout(() => {}, 240_000); process.send(process.pid)`]
  const { child, stop } = startInBackground({ args, nodeOptions: [], env: {}, log, name: 'osd.0', note: join(dir, 'ended') })
  closeSync(log)
  const [pid] = (await once(child, 'message')) as [number]
  return { pid, stop, logged: () => readFileSync(join(dir, 'log'), 'utf8') }
}

test('a script that takes its time to stop has exited when `stop` resolves', async () => {
  const { stop, logged } = await start("setTimeout(() => { console.log('stopped'); process.exit() }, 300)")
  await stop(60_000)
  expect(logged()).toContain('stopped')
})

test('a script that ignores SIGTERM is killed', async () => {
  const { pid, stop } = await start('')
  await stop(100)
  await expect.poll(() => processIdentity(pid)).toBeUndefined()
})
