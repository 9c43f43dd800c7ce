// Tracing in a real process: OpenTelemetry's environment variables, and the async scope of a request. Everything is loaded lazily.
import type { AsyncLocalStorage } from 'node:async_hooks'
import type { TraceScope, Tracing } from '../types.ts'

type Variables = Readonly<Record<string, string | undefined>>

/** Returns '' if tracing is disabled or the endpoint is for gRPC, which is not supported. */
function urlOf(variables: Variables): string {
  const word = (name: string): string | undefined => variables[name]?.toLowerCase()
  const protocol = word('OTEL_EXPORTER_OTLP_TRACES_PROTOCOL') || word('OTEL_EXPORTER_OTLP_PROTOCOL')
  if (word('OTEL_SDK_DISABLED') === 'true' || !(word('OTEL_TRACES_EXPORTER') || 'otlp').includes('otlp') || protocol === 'grpc') return ''
  const base = variables['OTEL_EXPORTER_OTLP_ENDPOINT']
  return variables['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'] || (base ? base.replace(/\/?$/, '/v1/traces') : '')
}

function ratioOf({ OTEL_TRACES_SAMPLER: sampler = '', OTEL_TRACES_SAMPLER_ARG: argument = '' }: Variables): number {
  if (sampler.endsWith('always_off')) return 0
  const ratio = Number.parseFloat(argument)
  return sampler.endsWith('traceidratio') && ratio >= 0 ? ratio : 1
}

const DRIFT_MS_MAX = 20
let originMs: number | undefined
/** The high-resolution clock stops while the machine sleeps, so it is resynchronised with Date. */
function now(): number {
  const sinceMs = performance.now()
  originMs ??= performance.timeOrigin
  const isOff = Date.now() - DRIFT_MS_MAX > originMs + performance.now() || Date.now() + DRIFT_MS_MAX < originMs + sinceMs
  if (isOff) originMs = Date.now() - performance.now()
  return originMs + sinceMs
}

let scopes: AsyncLocalStorage<TraceScope> | undefined

export const nodeTracing = (variables: Variables): Tracing => ({
  url: urlOf(variables),
  ratio: ratioOf(variables),
  now,
  scope: () => scopes?.getStore(),
  within(scope, work) {
    scopes ??= new (process.getBuiltinModule('node:async_hooks').AsyncLocalStorage)()
    return scopes.run(scope, work)
  },
  send: async (url, source, spans) => (await import('./otlp.ts')).sendSpans(url, source, spans),
})
