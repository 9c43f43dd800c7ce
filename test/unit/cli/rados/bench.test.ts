// `rados bench` on a pool of simulated OSDs: the objects that it creates, reads and removes.
import { beforeEach, expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import type { CliIo } from '../../../../src/cli/common/io.ts'
import { type BenchOptions, benchCleanup, runBench } from '../../../../src/cli/rados/bench.ts'
import type { Env } from '../../../../src/env/mod.ts'
import type { IoCtx } from '../../../../src/librados/mod.ts'
import { TestCluster } from '../../osd/harness.ts'

let cluster: TestCluster
let io: IoCtx
let env: Env
beforeEach(async () => {
  cluster = new TestCluster(3)
  await cluster.startAll()
  cluster.mon.createPool()
  await cluster.waitClean()
  io = cluster.client('client.admin').ioctx() as IoCtx
  env = cluster.world.process('bench')
})

async function bench(mode: BenchOptions['mode'], maxObjects = 0): Promise<Record<string, number>> {
  let out = ''
  const cli = { format: 'json', signal: new AbortController().signal, out: (text: string) => (out += text) } as unknown as CliIo
  const options = { mode, maxObjects, seconds: 10, blockBytes: 100, inFlight: 2, cleanup: false }
  await cluster.world.run(runBench(io, options, env, cli))
  return JSON.parse(out) as Record<string, number>
}

test('each run writes new objects, reads are of the last run, and cleanup removes those of all', async () => {
  await bench('write', 5)
  await bench('write', 3)
  expect((await bench('seq'))['Total reads made']).toBe(3)
  expect(await cluster.world.run(benchCleanup(io))).toBe(8)
})

test('it reads what a run without a name has left', async () => {
  await cluster.world.run(io.writeFull('benchmark_data_object0', new Uint8Array(100)))
  await cluster.world.run(io.writeFull('benchmark_last_metadata', utf8('{"objectBytes":100,"objects":1}')))
  expect((await bench('seq'))['Total reads made']).toBe(1)
})
