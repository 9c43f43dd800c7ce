// Commands addressed to a single monitor, and the metadata that monitors exchange.
import { afterEach, expect, it } from 'vitest'
import { fromUtf8 } from '../../../../src/base/mod.ts'
import { MonCluster, until } from '../support.ts'

let cluster: MonCluster | undefined
afterEach(async () => {
  expect(cluster?.fatal ?? []).toEqual([])
  await cluster?.close()
  cluster = undefined
})
async function up(): Promise<MonCluster> {
  const c = (cluster = new MonCluster(3))
  await c.mkfs()
  await c.startAll()
  await whole(c)
  return c
}
const whole = (c: MonCluster): Promise<boolean> =>
  until('a quorum of 3', () => c.monitors.size === 3 && [...c.monitors.values()].every((m) => m.quorum.length === 3))

/** Retries while the monitor ends sessions, which it does every second while it is out of quorum. */
async function tell(c: MonCluster, mon: string, cmd: object, who = 'client.admin'): Promise<{ rc: number; json: unknown }> {
  for (;;) {
    const client = c.client(who)
    client.connect(mon)
    client.send('MonCommand', { tid: 1, cmd: JSON.stringify(cmd), tell: true })
    await until('an answer or the end', () => client.of('MonCommandReply').length + client.resets.length > 0)
    const [reply] = client.of('MonCommandReply')
    await client.messenger.close()
    if (reply) return { rc: reply.body.rc, json: reply.data.length > 0 ? JSON.parse(fromUtf8(reply.data)) : undefined }
  }
}

it('a monitor accepts its own options, and keeps them through changes of the central ones', async () => {
  const c = await up()
  const option = { var: 'mon_osd_min_in_ratio' }
  expect(await tell(c, 'b', { prefix: 'config set', ...option, val: '0.5' })).toEqual({ rc: 0, json: { success: '' } })
  expect((await c.run({ prefix: 'config set', who: 'mon', name: option.var, value: '0.25' })).rc).toBe(0)
  const values = async (): Promise<unknown[]> =>
    Promise.all(
      ['a', 'b', 'c'].map(
        async (mon) => ((await tell(c, mon, { prefix: 'config get', ...option })).json as Record<string, number>)[option.var],
      ),
    )
  await until('the central value everywhere else', async () => String(await values()) === '0.25,0.5,0.25')
  expect(await tell(c, 'b', { prefix: 'config unset', ...option })).toMatchObject({ rc: 0 })
  expect(await values()).toEqual([0.25, 0.25, 0.25])
  expect(await tell(c, 'b', { prefix: 'config set', ...option, val: 'much' })).toMatchObject({ rc: -22 })
  expect(await tell(c, 'b', { prefix: 'config set' })).toMatchObject({ rc: -22 })
  expect(await tell(c, 'b', { prefix: 'osd tree' })).toMatchObject({ rc: -22 })
  expect(await tell(c, 'b', { prefix: 'config set', ...option, val: '0.1' }, 'client.reader')).toMatchObject({ rc: -13 })
  expect((await tell(c, 'b', { prefix: 'help' }, 'client.reader')).json).toContain('mon_status')
})

it('a monitor without a quorum still tells how it stands', async () => {
  const c = await up()
  expect(await tell(c, 'c', { prefix: 'mon_status' })).toMatchObject({ json: { name: 'c', state: 'peon', outside_quorum: [] } })
  await Promise.all([c.stop('a'), c.stop('b')])
  await until('mon.c is alone', () => c.monitors.get('c')?.quorum.length === 0)
  expect(await tell(c, 'c', { prefix: 'mon_status' })).toMatchObject({
    rc: 0,
    json: { name: 'c', state: 'electing', quorum: [], outside_quorum: ['a', 'b', 'c'] },
  })
})

it('every monitor knows what the others run, even after a restart', async () => {
  const c = await up()
  const known = async (): Promise<boolean> => {
    for (const monitor of c.monitors.values()) {
      const { text } = await c.run({ prefix: 'mon metadata', format: 'json' }, monitor)
      if (!(JSON.parse(text) as Record<string, string>[]).every((mon) => mon['hostname'] && mon['ceph_version'])) return false
    }
    return true
  }
  await until('all know all', known)
  for (const name of ['b', 'a']) {
    await c.stop(name)
    await c.start(name)
    await whole(c)
    await until(`all know all after the restart of mon.${name}`, known)
  }
})

it('a report has every section', async () => {
  const c = await up()
  await until('an OSD map', async () => (await c.run({ prefix: 'osd stat' })).rc === 0)
  const { rc, text, outs } = await c.run({ prefix: 'report' })
  expect([rc, outs]).toEqual([0, expect.stringMatching(/^report \d+$/)])
  const report = JSON.parse(text) as Record<string, Record<string, unknown>>
  expect(Object.values(report)).not.toContain(null)
  expect(report).toMatchObject({
    health: { status: expect.stringMatching(/^HEALTH_/) },
    monmap: { epoch: 1 },
    osdmap: { epoch: expect.any(Number), pools: [] },
    crushmap: { buckets: expect.any(Array) },
    pgmap: { pg_ready: true },
  })
})
