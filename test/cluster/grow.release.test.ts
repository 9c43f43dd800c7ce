// The manual's path from `sepiola server` to three machines: three hosts in namespaces, unequal tmpfs disks, and a client that never retries.
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test, vi } from 'vitest'
import { portsOf } from '../../cluster/config/ports.ts'
import type { LoadReport, LoadSettings } from '../support/checked-load.ts'
import { type Host, Network, whyNoHosts } from '../support/hosts.ts'
import { exited, program } from '../support/program.ts'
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

const credentials = { accessKeyId: 'root', secretAccessKey: 'root-secret' }

async function startServer(host: Host, dir: string, ...flags: string[]) {
  const env = { HOME: dir, MINIO_ROOT_USER: credentials.accessKeyId, MINIO_ROOT_PASSWORD: credentials.secretAccessKey }
  const child = host.spawn([process.execPath, program, 'server', dir, ...HURRY, ...flags], env)
  child.stderr.pipe(process.stderr)
  await Promise.race([once(child.stdout, 'data'), exited(child).then((code) => expect.fail(`the server exited with ${code}`))])
  return child
}
const daemonPortsIn = async (host: Host, dir: string): Promise<number[]> =>
  portsOf({ ...JSON.parse((await host.run(['cat', join(dir, '.sepiola/cluster.json')])).stdout), rgws: [] })

async function makeHosts(...names: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-grow-'))
  const network = await Network.make(
    folder,
    names.map((name) => [name]),
  )
  onTestFinished(async ({ task }) => {
    for (const host of task.result?.state === 'fail' ? network.hosts : []) {
      const logs = await host.run([
        'find',
        join(folder, host.address),
        '-name',
        '*.log',
        '-path',
        '*/log/*',
        '-exec',
        'tail',
        '-vn40',
        '{}',
        '+',
      ])
      console.error(logs.stdout)
    }
    await network.close()
    rmSync(folder, { recursive: true, force: true })
  })
  return { folder, hosts: network.hosts }
}

test.skipIf(whyNot)('a new or existing server that is started with --host takes the ports that the manual names', async () => {
  const { folder, hosts } = await makeHosts('new', 'old')
  const old = hosts[1] as Host
  await startServer(old, join(folder, old.address))
  await old.json('down', '--dir', join(folder, old.address))
  for (const host of hosts) {
    await startServer(host, join(folder, host.address), '--host', host.address)
    expect(await daemonPortsIn(host, join(folder, host.address))).toEqual([6789, 6889, 6989])
  }
})

test.skipIf(whyNot)('a server on one disk grows to three machines with equally full disks, and no request fails', async () => {
  const { folder, hosts } = await makeHosts('one', 'two', 'three', 'laptop')
  const [one, two, three, laptop] = hosts as [Host, Host, Host, Host]
  const dirOf = (host: Host): string[] => ['--dir', join(folder, host.address)]
  const disk = async (host: Host, mebibytes: number): Promise<string[]> => {
    const path = join(folder, `${host.address}-${mebibytes}`)
    mkdirSync(path)
    expect(await host.run(['mount', '-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', path])).toMatchObject({ code: 0 })
    return ['--disk', path]
  }
  const ask = <T>(...words: string[]): Promise<T> => one.json(...words, ...dirOf(one))

  const until = (...words: string[]): Promise<void> =>
    expect.poll(() => one.sepiola(...words, ...dirOf(one)), SLOWLY).toMatchObject({ code: 0 })
  const untilClean = (): Promise<void> =>
    expect.poll(() => ask('status'), SLOWLY).toMatchObject({ pgmap: { pgs_by_state: [{ state_name: 'active+clean' }] } })

  const dir = join(folder, one.address)
  mkdirSync(dir)
  await one.run(['mount', '-t', 'tmpfs', '-o', 'size=8g', 'tmpfs', dir])
  const server = await startServer(one, dir)
  const load = startLoad(laptop, { endpoint: `http://${one.address}:9000`, credentials })
  await load(20)

  await ask('cluster', 'add-osd', ...(await disk(one, 256)))
  await ask('osd', 'pool', 'set-replicas', '2')
  await load(30)
  await untilClean()
  await ask('cluster', 'replace-osd', 'osd.0', ...(await disk(one, 192)))
  await untilClean()
  await ask('cluster', 'add-osd', ...(await disk(one, 320)))
  await ask('osd', 'out', '1')
  await until('osd', 'safe-to-destroy', '1')
  await ask('cluster', 'kill', 'osd.1', '--signal', 'TERM')
  await ask('osd', 'purge', '1', '--yes-i-really-mean-it')

  const [opened] = await Promise.all([ask<{ join: { token: string } }>('cluster', 'open', one.address), load(50)])
  expect(await daemonPortsIn(one, dir)).toEqual([6789, 6889, 6989, 6990])
  const joins = async (host: Host, disks: string[]): Promise<unknown> =>
    host.json('join', ...dirOf(host), '--token', opened.join.token, '--mons', '1', '--rgw', '1', ...disks, '--detach')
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
  const { requests, slowestMs, failures } = await load('stop')
  console.log(`${requests} requests, of which the slowest took ${slowestMs} ms`)
  expect([failures, server.exitCode]).toEqual([[], null])
  expect(requests).toBeGreaterThan(800)

  await expect(ask('cluster', 'open', one.address, '--no-tls')).rejects.toThrow('other machines already connect to it')
  const listing = async (host: Host): Promise<string> => {
    const sign = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', 'root:root-secret', '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD']
    return (await laptop.run(['curl', '--noproxy', '*', ...sign, `http://${host.address}:9000/load0`])).stdout
  }
  await ask('down')
  expect(await listing(two)).toContain('<Key>large0</Key>')
  await startServer(one, dir)
  await untilAnyMayFail(ask)
  expect(await listing(one)).toContain('<Key>large0</Key>')
})
