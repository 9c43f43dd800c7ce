// OpenTelemetry traces of operations: spans, the choice of which are kept, and their way to a collector.

export { beginOp } from './rados.ts'
export type { Span } from './span.ts'
export { UNSAMPLED } from './traceparent.ts'
export { Tracer } from './tracer.ts'
