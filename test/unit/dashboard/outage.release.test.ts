// Every route of the dashboard's API answers while the only OSD is down. The routes are taken from the server's own tables.
import { expect, test } from 'vitest'
import { ClusterHost, type CommandRunner } from '../../../dashboard/server/host.ts'
import { apiParts } from '../../../dashboard/server/routes.ts'
import { silentLogger } from '../../../src/base/mod.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { apiCaller } from '../../support/dashboard.ts'

async function routesOf(cluster: Cluster): Promise<[method: string, path: string][]> {
  const runner = { isInline: true, states: () => [], faults: () => ({}), partitioned: () => [], cuts: () => [] }
  const served = { dir: cluster.dir, runner, log: silentLogger, layout: () => cluster.layout } as unknown as ClusterHost
  const host = new ClusterHost(served, {} as CommandRunner, {})
  const routes: [string, string][] = []
  for (const [part, load] of Object.entries(apiParts))
    for (const name of Object.keys((await load()).routes(host)))
      routes.push([name.split(' ')[0] as string, `${part}/${name.split(' ')[1]}`])
  await host.stop()
  return routes
}

test('no route waits without a limit, and a route that gives up says what it has waited for', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 1, buckets: ['photos'], dashboard: true })
  const api = await apiCaller(cluster.dashboard)
  // A change may wait for 50 seconds.
  const routes = await routesOf(cluster)
  await cluster.stopDaemon('osd.0')
  const name = 's3://photos/k'
  const query = new URLSearchParams({
    bucket: 'photos',
    key: 'k',
    prefix: 'a/',
    pool: 'default.rgw.meta',
    oid: 'o',
    path: '/f',
    name,
    typed: name,
    uid: 'admin',
  })
  const answers = routes.map(async ([method, path]) => {
    const body = method === 'GET' ? null : JSON.stringify({ words: ['user', 'ls'] })
    const response = await api(`${path}?${query}`, { method, body })
    const text = response.status < 500 ? String(await response.body?.cancel()) : await response.text()
    return { route: `${method} ${path}`, status: response.status, text }
  })
  const failed = (await Promise.all(answers)).filter(({ status }) => status >= 500)
  expect(failed.length).toBeGreaterThan(10)
  expect(failed.filter(({ text }) => !/osd|PG|metadata server/i.test(text))).toEqual([])
})
