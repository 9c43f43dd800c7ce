// Traces of operations, on a simulated cluster whose collector is a list.
import { beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { Options, silentLogger, utf8 } from '../../../src/base/mod.ts'
import type { SpanRecord, Tracing } from '../../../src/env/mod.ts'
import { nodeTracing } from '../../../src/env/node/tracing.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import type { IoCtx, Rados } from '../../../src/librados/mod.ts'
import { Tracer } from '../../../src/trace/mod.ts'
import { QUEUED_MAX } from '../../../src/trace/queue.ts'
import { parseTraceparent } from '../../../src/trace/traceparent.ts'

const ENDPOINT = 'otel_exporter_otlp_endpoint'
const COLLECTOR = 'http://collector.invalid'
const tracingIn = (world: SimWorld, send: Tracing['send']): Tracing => ({ ...nodeTracing({}), now: () => world.nowMs, send })

describe('an operation', () => {
  const cluster = new SimCluster({ seed: 1, mons: 1, osds: 3, store: 'memory', commitMs: 1, options: {} })
  const { world } = cluster
  const spans: (SpanRecord & { source: string })[] = []
  let rados: Rados
  let replicated: IoCtx
  let coded: IoCtx

  const tree = (parent?: SpanRecord): string =>
    spans
      .filter(({ parentId, traceId }) => parentId === parent?.spanId && traceId === (parent?.traceId ?? traceId))
      .map((span) => `${span.name}(${tree(span)})`.replace('()', ''))
      .sort()
      .join(', ')
  /** The spans of some work, each with its parts in brackets. */
  async function traceOf(work: Promise<unknown>): Promise<string> {
    spans.length = 0
    await world.run(work.catch(() => {}).then(() => world.sleep(600)))
    return tree()
  }

  beforeAll(async () => {
    const tracing = tracingIn(world, async (_url, source, batch) => void spans.push(...batch.map((span) => ({ ...span, source }))))
    const untraced = world.process.bind(world)
    world.process = (...args) => ({ ...untraced(...args), tracing })
    await cluster.mkfs()
    cluster.startAll()
    rados = await world.run(cluster.connect('client.a'))
    await world.run(world.sleep(2000))
    for (const command of [
      { prefix: 'config set', who: 'global', name: ENDPOINT, value: COLLECTOR },
      { prefix: 'osd erasure-code-profile set', name: 'p', profile: ['k=2', 'm=1'] },
      { prefix: 'osd pool create', pool: 'coded', pg_num: 1, pool_type: 'erasure', erasure_code_profile: 'p' },
    ])
      await world.run(cluster.insist(command))
    await world.run(rados.createPool('replicated', { pgNum: 1, size: 3 }))
    ;[replicated, coded] = await world.run(Promise.all([rados.openPool('replicated'), rados.openPool('coded')]))
    await world.run(world.sleep(2000))
  })
  beforeEach(() => {
    rados.options.set(ENDPOINT, COLLECTOR)
    rados.options.unset('otel_traces_sample_ratio')
  })

  test('is one trace through client, primary and replicas, each span within its parent', async () => {
    expect(await traceOf(replicated.writeFull('o', utf8('secret')))).toBe(
      'rados write(primary write(commit, replica write, replica write))',
    )
    expect(new Set(spans.map(({ source }) => source))).toEqual(new Set(['client.admin', 'osd.0', 'osd.1', 'osd.2']))
    for (const span of spans) {
      const parent = spans.find(({ spanId }) => spanId === span.parentId) ?? span
      expect(parent.startMs <= span.startMs && span.startMs < span.endMs && span.endMs <= parent.endMs).toBe(true)
    }
    expect(JSON.stringify(spans)).not.toContain('secret')
  })
  test('reaches each shard of an erasure-coded pool', async () => {
    expect(await traceOf(coded.writeFull('o', new Uint8Array(20_000)))).toBe('rados write(primary write(commit, shard write, shard write))')
    expect(await traceOf(coded.read('o'))).toBe('rados read(primary read(shard read, shard read))')
  })
  test('on a missing object is no failure, and its name is valid text', async () => {
    await traceOf(replicated.read('no\udcff'))
    const span = { error: undefined, attributes: { 'rados.result': 'ENOENT', 'rados.object': 'no\ufffd', 'rados.pool': 'replicated' } }
    expect(spans).toMatchObject([span, span])
  })
  test('of a client without a collector is traced from its primary on', async () => {
    rados.options.unset(ENDPOINT)
    expect(await traceOf(replicated.writeFull('o', utf8('x')))).toBe('primary write(commit, replica write, replica write)')
  })
  test('is traced wholly or not at all, by the ratio of its client', async () => {
    rados.options.set('otel_traces_sample_ratio', 0.25)
    const traces = (await traceOf(Promise.all(Array.from({ length: 100 }, () => replicated.stat('o'))))).split(', ')
    expect(new Set(traces)).toEqual(new Set(['rados read(primary read)']))
    expect(Math.abs(traces.length - 25)).toBeLessThan(15)
  })
  test('that times out is a failure', async () => {
    for (const id of cluster.osdIds) cluster.kill(`osd.${id}`)
    await traceOf(replicated.stat('o', { timeoutMs: 100 }))
    expect(spans).toMatchObject([{ name: 'rados read', error: 'ETIMEDOUT' }])
  })
})

describe('a tracer', () => {
  /** Ends this many spans together, and closes. @returns what was logged. */
  async function flood(count: number, send: Tracing['send']): Promise<unknown[]> {
    const world = new SimWorld({ seed: 1 })
    const warnings: unknown[] = []
    const log = { ...silentLogger, warn: (fields: unknown) => void warnings.push(fields) }
    const env = { ...world.process('a'), tracing: tracingIn(world, send) }
    const tracer = new Tracer({ env, log, options: new Options({ [ENDPOINT]: `${COLLECTOR}/` }) }, 'client.a')
    for (let n = 0; n < count; n++) tracer.begin('client', '')?.end()
    await world.run(Promise.resolve(tracer.close()))
    return warnings
  }

  test('keeps a bounded number of spans, and sends them when it closes', async () => {
    const sent: Record<string, number> = {}
    await flood(QUEUED_MAX + 100, async (url, _source, { length }) => {
      sent[url] = (sent[url] ?? 0) + length
    })
    expect(sent).toEqual({ [`${COLLECTOR}/v1/traces`]: QUEUED_MAX })
  })
  test('closes though its collector never answers', async () => {
    expect(await flood(1, () => new Promise(() => {}))).toEqual([])
  })
  test('tells once of a collector that refuses', async () => {
    expect(await flood(1500, () => Promise.reject(new Error('refused')))).toMatchObject([{ error: 'Error: refused' }])
  })
})

test('a traceparent counts only in the form of the W3C', () => {
  const ids = `${'a'.repeat(32)}-${'b'.repeat(16)}`
  expect([`00-${ids}-03`, `00-${ids}-02`, `01-${ids}-01-more`].map((one) => parseTraceparent(one)?.isSampled)).toEqual([true, false, true])
  const bad = ['', `ff-${ids}-01`, `00-${ids}-01-more`, `00-${ids.toUpperCase()}-01`, `00-${ids.replaceAll('a', '0')}-01`]
  expect(bad.filter(parseTraceparent)).toEqual([])
})

test("OpenTelemetry's variables name the collector and the ratio, or switch tracing off", () => {
  const given = (more: Record<string, string>): Tracing => nodeTracing({ OTEL_EXPORTER_OTLP_ENDPOINT: `${COLLECTOR}/`, ...more })
  expect(given({})).toMatchObject({ url: `${COLLECTOR}/v1/traces`, ratio: 1 })
  expect(given({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${COLLECTOR}/own` }).url).toBe(`${COLLECTOR}/own`)
  expect(given({ OTEL_TRACES_SAMPLER: 'parentbased_traceidratio', OTEL_TRACES_SAMPLER_ARG: '0.1' }).ratio).toBe(0.1)
  for (const [name, value] of Object.entries({
    OTEL_SDK_DISABLED: 'TRUE',
    OTEL_TRACES_EXPORTER: 'none',
    OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
  }))
    expect(given({ [name]: value }).url).toBe('')
})

test('an endpoint that is no URL is refused', () => {
  expect(() => new Options({ [ENDPOINT]: 'localhost:4318' })).toThrow('must be a URL')
})
