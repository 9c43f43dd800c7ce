// A daemon inside a shared process holds nothing once it is killed, and loses nothing while it is paused.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { killable } from '../../../../cluster/faults/killable.ts'
import { fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'

test('a store and a lock that were being opened at the kill are free for the next life', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-killable-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const [first, next] = [killable(createNodeEnv()), killable(createNodeEnv())]
  const open = ({ env }: typeof first) => Promise.all([env.kv.open(join(dir, 'db')), env.disk.lock(join(dir, 'lock'))])
  void open(first)
  await first.kill()
  await expect(open(next)).resolves.toHaveLength(2)
  await next.kill()
})

test('what comes during a pause is handed on whole, though it was read to a place that is used again', async () => {
  const env = createNodeEnv()
  const life = killable(env)
  onTestFinished(() => life.kill())
  const place = new Uint8Array(64)
  let heard = ''
  const listener = await life.env.network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.place = () => place
    connection.onData = (chunk) => {
      heard += fromUtf8(chunk)
    }
  })
  const connection = await env.network.connect(listener.endpoint)
  onTestFinished(() => connection.destroy())
  connection.write([utf8('one')])
  await expect.poll(() => heard).toBe('one')
  life.setPaused(true)
  connection.write([utf8('two')])
  await expect.poll(() => fromUtf8(place.subarray(0, 3))).toBe('two')
  place.fill(0)
  life.setPaused(false)
  await expect.poll(() => heard).toBe('onetwo')
})
