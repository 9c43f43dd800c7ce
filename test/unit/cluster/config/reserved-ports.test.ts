// Ports that the system denies, as Windows does for Hyper-V, and ports that it lets two programs bind, as macOS does.
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type ListenOptions, Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { freePorts, portsAfter } from '../../../../cluster/config/ports.ts'
import { chooseSettings } from '../../../../cluster/dashboard/settings.ts'
import { Cluster, type ClusterLayout } from '../../../../cluster/mod.ts'
import { holdPort, whyPortIsDenied } from '../../../../src/env/node/ports.ts'
import { unusedPort } from '../../../support/ports.ts'

const HOST = '127.0.0.1'
const listen = Server.prototype.listen as (this: Server, ...args: unknown[]) => Server

/** Replaces each bind: `portFor` returns the port to bind instead, or undefined to deny it. */
function mockBind(portFor: (port: number) => number | undefined): void {
  const spy = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, options: ListenOptions, ...rest: unknown[]) {
    const port = portFor(options.port ?? 0)
    if (port !== undefined) return listen.call(this, { ...options, port }, ...rest)
    process.nextTick(() => this.emit('error', Object.assign(new Error('listen EACCES'), { code: 'EACCES' })))
    return this
  } as typeof listen)
  onTestFinished(() => spy.mockRestore())
}
const reserveOddPorts = (): void => mockBind((port) => (port % 2 === 1 ? undefined : port))

test('a search skips reserved ports', async () => {
  reserveOddPorts()
  const found = await freePorts(HOST, 10)
  found.push(...(await portsAfter(HOST, found[0]!, 2, [])))
  expect(found.filter((port) => port % 2 === 1)).toEqual([])
})

test('the dashboard leaves its default port if that is reserved, but not a port that the user has chosen', async () => {
  reserveOddPorts()
  const layout = { mons: [{ port: 6789 }], osds: [], mdss: [], rgws: [], s3: {} } as unknown as ClusterLayout
  const dir = join(tmpdir(), 'sepiola-absent')
  expect((await chooseSettings(dir, layout, {})).port % 2).toBe(0)
  await expect(chooseSettings(dir, layout, { port: 20_001 })).rejects.toThrow(whyPortIsDenied(20_001))
})

test('a reserved port that the user has chosen is refused with the reason and the flag', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  reserveOddPorts()
  await expect(Cluster.start({ dir, s3Port: 20_001 })).rejects.toThrow(`${whyPortIsDenied(20_001)}: choose another with --s3-port`)
  expect(whyPortIsDenied(20_001, 'windows')).toContain('netsh int ipv4 show excludedportrange protocol=tcp')
})

test.for(['macos', 'windows', 'posix'] as const)(
  'on %s, a port is in use if a program answers there, even if it can be bound',
  async (system) => {
    const [used, free] = [await unusedPort(), await unusedPort()]
    await using other = createServer((socket) => socket.destroy()).listen(used, HOST)
    await once(other, 'listening')
    mockBind(() => 0)
    expect(await holdPort(HOST, used, system)).toBeUndefined()
    await using held = await holdPort(HOST, free, system)
    expect(held?.listening).toBe(true)
  },
)
