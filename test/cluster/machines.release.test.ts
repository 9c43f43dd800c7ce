// A cluster on three hosts, which are namespaces and all have one hostname, with clients on a fourth.
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { type Host, Network, whyNoHosts } from '../support/hosts.ts'
import { startClients, untilAnyMayFail } from '../support/three-hosts.ts'

interface Ready {
  readonly health: string
  readonly machine: { readonly name: string; readonly host: string }
  readonly mon_hosts: string[]
  readonly join: { readonly token: string }
  readonly s3: { readonly endpoint: string }
}

const whyNot = await whyNoHosts()
if (whyNot) console.warn(`the tests of several machines are skipped: ${whyNot}`)

describe.skipIf(whyNot)('three machines', () => {
  let folder: string
  let network: Network
  let [a, b, c, client] = [] as unknown as [Host, Host, Host, Host]
  let clients: ReturnType<typeof startClients>
  const at = (name: string): string => join(folder, name)
  const asClient = <T>(...words: string[]): Promise<T> => client.json(...words, '--mon', b.address, '--keyring', at('keyring'))

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-machines-'))
    network = await Network.make(folder, [['box'], ['box'], ['box'], ['laptop']])
    ;[a, b, c, client] = network.hosts as [Host, Host, Host, Host]
  })
  afterAll(async () => {
    await network?.close()
    rmSync(folder, { recursive: true, force: true })
  })

  test('one joins by a token and one by a keyring, each a host of its own, and all speak TLS', async () => {
    const small = ['--option', 'bluestore_block_size_bytes=67108864', '--no-dashboard', '--mds', '0']
    const first = await a.json<Ready>('up', '--dir', at('a'), '--host', a.address, '--osds', '1', ...small, '--detach')
    copyFileSync(at('a/keyring'), at('keyring'))
    const daemons = ['--mons', '1', '--osds', '1', '--rgw', '1', '--detach']
    const second = await b.json<Ready>('join', '--dir', at('b'), '--token', first.join.token, ...daemons)
    const third = await c.json<Ready>('join', '--dir', at('c'), '--mon', `${a.address}:6789`, '--keyring', at('keyring'), ...daemons)
    const all = [first, second, third]
    expect(all.map(({ machine }) => `${machine.name} ${machine.host}`)).toEqual(['box 10.77.0.1', 'box-2 10.77.0.2', 'box-3 10.77.0.3'])
    const endpoints = all.map(({ s3 }) => s3.endpoint)
    expect(endpoints).toEqual([a, b, c].map(({ address }) => `https://${address}:9000`))
    expect(['b/keyring', 'b/tls/ca-key.pem', 'c/tls/ca-key.pem'].filter((file) => existsSync(at(file)))).toEqual([])
    clients = startClients(client, at('a'), endpoints)
    await clients('write 3')
    await untilAnyMayFail(asClient)
  })

  test('a client with a bare key is told that it lacks the CA, and an address that leads nowhere is named', async () => {
    writeFileSync(at('bare'), readFileSync(at('keyring'), 'utf8').replace(/^#.*/m, ''))
    const [bare, nowhere, foreign] = await Promise.all([
      client.sepiola('status', '--mon', a.address, '--keyring', at('bare')),
      client.sepiola('join', '--dir', at('d'), '--mon', '10.77.0.99', '--keyring', at('keyring')),
      client.sepiola('up', '--dir', at('e'), '--host', a.address),
    ])
    expect(bare.stderr).toMatch(/the server requires TLS.*--tls-ca/)
    expect([nowhere.code, nowhere.stderr]).toEqual([1, expect.stringMatching(/no monitor can be reached \(10\.77\.0\.99:6789: /)])
    expect([foreign.code, foreign.stderr]).toEqual([1, expect.stringMatching(/not a local address \(this machine has 10\.77\.0\.4\)/)])
    expect([at('d'), at('e')].filter(existsSync)).toEqual([])
  })

  test('clients keep working while the first machine is lost, and it comes back', async () => {
    await a.powerOff()
    await clients('write 4')
    expect((await clients('check')).lost).toEqual([])
    await a.powerOn()
    await a.json('up', '--dir', at('a'), '--no-dashboard', '--detach')
    await untilAnyMayFail(asClient)
  })

  test('after all have lost their power they come back one by one, the first one last, with all that was acknowledged', async () => {
    const before = await clients('write 1')
    await Promise.all([a, b, c].map((host) => host.powerOff()))
    await c.powerOn()
    expect(await c.json('join', '--dir', at('c'), '--detach')).toMatchObject({ health: 'NO_QUORUM', down: [] })
    await b.powerOn()
    await b.json('up', '--dir', at('b'), '--detach')
    await a.powerOn()
    await a.json('up', '--dir', at('a'), '--no-dashboard', '--detach')
    await clients('write 2')
    const after = await clients('check')
    expect(after.lost).toEqual([])
    expect(after.acknowledged).toBeGreaterThan(before.acknowledged)
  })

  test('a dead machine is removed with its monitor, and learns that when it comes back', async () => {
    await c.powerOff()
    await vi.waitFor(async () => expect(await asClient('osd', 'stat')).toMatchObject({ num_up_osds: 2 }), {
      timeout: 60_000,
      interval: 1000,
    })
    const { code, stderr } = await a.sepiola('machine', 'rm', 'box-3', '--yes-i-really-mean-it', '--dir', at('a'))
    expect([code, stderr]).toEqual([0, 'removed machine box-3\n'])
    expect((await clients('check 2')).lost).toEqual([])
    await c.powerOn()
    expect((await c.sepiola('up', '--dir', at('c'), '--detach')).stderr).toMatch(/the machine box-3 has been removed/)
  })
})
