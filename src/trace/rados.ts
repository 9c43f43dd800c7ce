// The span of an operation on a RADOS object, with the same attributes on the client and on the primary.
import { OpCode, type pb } from '../../proto/mod.ts'
import type { Span } from './span.ts'
import type { Tracer } from './tracer.ts'

export interface TracedOp {
  readonly pool: string | undefined
  readonly object: { readonly namespace: string; readonly name: string }
  readonly steps: readonly pb.Op.$Properties[]
  readonly isWrite: boolean
  readonly bytes: number
}

const stepNames = new Map<unknown, string>(Object.entries(OpCode).map(([name, code]) => [code, name]))

/** Watch operations are not traced, because their pings would drown out everything else. */
export function beginOp(tracer: Tracer, kind: 'client' | 'server', traceparent: string, op: TracedOp): Span | undefined {
  if (op.steps.every(({ code }) => code === OpCode.watch)) return undefined
  return tracer.begin(kind, traceparent)?.describe(`${kind === 'client' ? 'rados' : 'primary'} ${op.isWrite ? 'write' : 'read'}`, {
    'rados.pool': op.pool,
    'rados.namespace': op.object.namespace,
    // The gateway names these objects after access keys.
    'rados.object': op.object.namespace === 'users.keys' ? undefined : op.object.name,
    'rados.steps': op.steps.map(({ code, name, method }) => (method ? `${name}.${method}` : (stepNames.get(code) ?? code))).join(),
    'rados.request.bytes': op.bytes,
  })
}
