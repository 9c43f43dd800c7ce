// Sends spans to a collector by OTLP over HTTP. OpenTelemetry's exporter reads the variables for headers and compression itself.
import { readFileSync } from 'node:fs'
import type { Agent } from 'node:http'
import { hostname } from 'node:os'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-proto'
import { detectResources, envDetector, type Resource, resourceFromAttributes } from '@opentelemetry/resources'
import { version } from '../../base/mod.ts'
import type { SpanRecord } from '../types.ts'
import { Routes } from './http/routes.ts'

type ExportedSpan = Parameters<OTLPTraceExporter['export']>[0][number]

/** Shorter than the default of 10 s, because the exporter's retries keep a program from exiting. */
const TIMEOUT_MS = 2000
const KINDS = { internal: 0, server: 1, client: 2 } as const
const STATUS = { unset: 0, error: 2 } as const
const SAMPLED = 1
const instrumentationScope = { name: 'sepiola', version }

const hrTime = (ms: number): [seconds: number, nanoseconds: number] => [Math.floor(ms / 1000), Math.floor((ms % 1000) * 1e6)]

/** Daemons inherit their parent's variables, so OTEL_SERVICE_NAME applies only to clients. */
function resourceOf(source: string): Resource {
  const [kind] = source.split('.')
  const service = { 'service.name': `sepiola-${kind}`, 'service.instance.id': source, 'service.version': version }
  const own = resourceFromAttributes({ ...service, 'host.name': hostname(), 'process.pid': process.pid })
  const given = detectResources({ detectors: [envDetector] })
  return kind === 'client' ? own.merge(given) : given.merge(own)
}

function exported(span: SpanRecord, resource: Resource): ExportedSpan {
  const { traceId, spanId, parentId, kind, startMs, endMs, attributes, error } = span
  return {
    name: span.name,
    kind: KINDS[kind],
    spanContext: () => ({ traceId, spanId, traceFlags: SAMPLED }),
    ...(parentId ? { parentSpanContext: { traceId, spanId: parentId, traceFlags: SAMPLED, isRemote: kind === 'server' } } : {}),
    startTime: hrTime(startMs),
    endTime: hrTime(endMs),
    duration: hrTime(endMs - startMs),
    ended: true,
    status: error ? { code: STATUS.error, message: error } : { code: STATUS.unset },
    attributes: error ? { ...attributes, 'error.type': error } : attributes,
    links: [],
    events: [],
    resource,
    instrumentationScope,
    droppedAttributesCount: 0,
    droppedEventsCount: 0,
    droppedLinksCount: 0,
  }
}

/** Replaces the exporter's own agent, which has another rule for proxies, and so must read OpenTelemetry's variables for certificates. */
function agentFor({ origin }: URL): Agent {
  const read = (name: string): string | undefined => {
    const path = process.env[`OTEL_EXPORTER_OTLP_TRACES_${name}`] || process.env[`OTEL_EXPORTER_OTLP_${name}`]
    return path ? readFileSync(path, 'utf8') : undefined
  }
  return new Routes({ keepAlive: true, ca: read('CERTIFICATE'), cert: read('CLIENT_CERTIFICATE'), key: read('CLIENT_KEY') }).to(origin)
    .agent
}

/** The last exporter is cached, with its connections. */
let last: { readonly url: string; readonly exporter: OTLPTraceExporter } | undefined
function exporterTo(url: string): OTLPTraceExporter {
  if (last?.url === url) return last.exporter
  const hasTimeout = process.env['OTEL_EXPORTER_OTLP_TRACES_TIMEOUT'] || process.env['OTEL_EXPORTER_OTLP_TIMEOUT']
  // Each daemon of an inline cluster has at most one batch in flight.
  const settings = { url, concurrencyLimit: Number.POSITIVE_INFINITY, ...(hasTimeout ? {} : { timeoutMillis: TIMEOUT_MS }) }
  const agent = agentFor(new URL(url))
  last = { url, exporter: new OTLPTraceExporter({ ...settings, httpAgentOptions: () => agent }) }
  return last.exporter
}

export async function sendSpans(url: string, source: string, spans: readonly SpanRecord[]): Promise<void> {
  const resource = resourceOf(source)
  const batch = spans.map((span) => exported(span, resource))
  return new Promise((resolve, reject) => exporterTo(url).export(batch, ({ error }) => (error ? reject(error) : resolve())))
}
