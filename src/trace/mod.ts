// OpenTelemetry tracing of operations: spans, sampling, and export to a collector.

export { beginOp } from './rados.ts'
export type { Span } from './span.ts'
export { UNSAMPLED } from './traceparent.ts'
export { Tracer } from './tracer.ts'
