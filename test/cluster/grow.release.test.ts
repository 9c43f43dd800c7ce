// Growth from one disk to three machines with real processes: three hosts in namespaces, unequal tmpfs disks, and a client that never retries.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readLayout } from '../../src/datadir/layout.ts'
import type { LoadReport, LoadSettings } from '../support/checked-load.ts'
import { type Host, Network, whyNoHosts } from '../support/hosts.ts'
import { untilAnyMayFail } from '../support/three-hosts.ts'

const whyNot = await whyNoHosts()
if (whyNot) console.warn(`the test of a growing cluster is skipped: ${whyNot}`)

const SLOWLY = { timeout: 240_000, interval: 1500 }
/** Shorter pauses between the steps in which data moves. */
const HURRY = ['osd_stats_interval_ms=500', 'target_max_misplaced_ratio=1'].flatMap((option) => ['--option', option])

function startLoad(host: Host, settings: LoadSettings): (line: string | number) => Promise<LoadReport> {
  const child = host.spawn([process.execPath, join(import.meta.dirname, '../support/checked-load.ts'), JSON.stringify(settings)])
  child.stderr.pipe(process.stderr)
  const reports = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return async (line) => {
    child.stdin.write(`${line}\n`)
    return JSON.parse((await reports.next()).value as string)
  }
}

test.skipIf(whyNot)('one disk grows to three machines with equally full disks, and no request fails', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-grow-'))
  const network = await Network.make(folder, [['one'], ['two'], ['three'], ['laptop']])
  onTestFinished(async () => {
    await network.close()
    rmSync(folder, { recursive: true, force: true })
  })
  const [one, two, three, laptop] = network.hosts as [Host, Host, Host, Host]
  const dirOf = (host: Host): string[] => ['--dir', join(folder, host.address)]
  const disk = async (host: Host, mebibytes: number): Promise<string[]> => {
    const path = join(folder, `${host.address}-${mebibytes}`)
    mkdirSync(path)
    expect(await host.run(['mount', '-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', path])).toMatchObject({ code: 0 })
    return ['--disk', path]
  }
  const ask = <T>(...words: string[]): Promise<T> => one.json(...words, ...dirOf(one))

  const first = ['--host', one.address, ...(await disk(one, 192)), ...HURRY, '--mds', '0', '--no-dashboard', '--detach']
  const ready = await ask<{ join: { token: string }; s3: { endpoint: string } }>('up', ...first)
  const { accessKeyId, secretAccessKey } = readLayout(join(folder, one.address)).s3
  const caFile = join(folder, one.address, 'tls', 'ca.pem')
  const load = startLoad(laptop, { endpoint: ready.s3.endpoint, caFile, credentials: { accessKeyId, secretAccessKey } })
  await load(30)

  await ask('cluster', 'add-osd', ...(await disk(one, 320)))
  // Inside the range that the manual tells users to open.
  expect(readLayout(join(folder, one.address)).osds.map(({ port }) => port)).toEqual([6989, 6990])
  await ask('osd', 'pool', 'set-replicas', '2')
  await load(50)
  const joins = async (host: Host, disks: string[]): Promise<unknown> =>
    host.json('join', ...dirOf(host), '--token', ready.join.token, '--mons', '1', ...disks, '--detach')
  await joins(two, await disk(two, 488))
  await joins(three, [...(await disk(three, 160)), ...(await disk(three, 352))])
  await load(100)

  await vi.waitFor(async () => {
    expect(await ask('balancer', 'status')).toMatchObject({ state: 'balanced' })
    const fills = (await ask<{ nodes: { utilization: number }[] }>('osd', 'df')).nodes.map(({ utilization }) => utilization)
    expect(Math.max(...fills) - Math.min(...fills), String(fills)).toBeLessThanOrEqual(5)
  }, SLOWLY)
  await untilAnyMayFail(ask)
  const data = await ask<{ size: number; pg_num: number }>('osd', 'pool', 'get', 'default.rgw.buckets.data', 'all')
  expect([data.size, data.pg_num > 16]).toEqual([3, true])
  const { requests, failures } = await load('stop')
  expect(failures).toEqual([])
  expect(requests).toBeGreaterThan(800)
})
