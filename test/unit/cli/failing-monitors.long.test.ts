// Commands that must work while monitors fail.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { SessionImpl } from '../../../src/msg/session.ts'
import { runCommandInside } from '../../support/run-command.ts'

const commandsOf =
  ({ dir }: Cluster) =>
  (line: string) =>
    runCommandInside([...line.split(' '), '--dir', dir])

test('`tell` and `ping` reach a monitor that has no quorum', async () => {
  await using cluster = await Cluster.start({ mons: 3, osds: 1, rgw: 0 })
  const run = commandsOf(cluster)
  await cluster.kill('mon.a')
  await cluster.kill('mon.b')
  await expect.poll(async () => JSON.parse((await run('ping mon.c')).stdout || '{}')).toMatchObject({ name: 'c', quorum: [] })
  expect(await run('tell mon.c config get mon_lease_ms')).toMatchObject({ code: 0, stdout: expect.stringContaining('mon_lease_ms') })
  expect(await run('tell mon.* version')).toMatchObject({
    stdout: expect.stringMatching(/^mon\.c: /),
    stderr: expect.stringMatching(/mon\.a/),
  })
  expect((await run('ping mon.z')).stderr).toContain('mon.z does not exist')
})

test.each([
  ['plain', /key = (\S+)/],
  ['json', /^\[\{"entity":"client\.own","key":"([^"]+)","caps":\{"mon":"allow \*"\}\}\]$/m],
])('a user who rotates its own key gets the new key in %s form, even if the reply is lost', async (format, shape) => {
  await using cluster = await Cluster.start({ osds: 1, rgw: 0 })
  const run = commandsOf(cluster)
  const keyring = join(cluster.dir, 'own.keyring')
  await runCommandInside(['auth', 'get-or-create', 'client.own', 'mon', 'allow *', '-o', keyring, '--dir', cluster.dir])
  const { send } = SessionImpl.prototype
  let isReplacing = false
  let lost = 0
  using _lost = vi.spyOn(SessionImpl.prototype, 'send').mockImplementation(function (this: SessionImpl, ...message) {
    const [type, body] = message
    if (type === 'MonCommand') isReplacing = /auth (rotate|commit-pending)/.test((body as { cmd: string }).cmd)
    if (type !== 'MonCommandReply' || !isReplacing) return send.apply(this, message)
    lost++
    this.close()
  })
  const rotated = await run(`auth rotate client.own --name client.own --keyring ${keyring} --format ${format}`)
  expect(rotated).toMatchObject({ code: 0, stderr: 'rotated key for client.own\n' })
  const key = (await run('auth print-key client.own')).stdout.trim()
  expect(shape.exec(rotated.stdout)?.[1]).toBe(key)
  expect(readFileSync(keyring, 'utf8')).not.toContain(key)
  expect(lost).toBe(1)
})
