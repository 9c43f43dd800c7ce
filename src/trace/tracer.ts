// The tracer of one daemon or client. It follows the options `otel_*`, and else what its process was started with.
// - Without a collector it draws no random number, sets no timer and makes no object.
// - The first tracer on an operation's way decides whether it is traced; the others follow.
import type { Logger, Options } from '../base/mod.ts'
import type { Env, SpanRecord } from '../env/mod.ts'
import { SpanQueue } from './queue.ts'
import { Span } from './span.ts'
import { parseTraceparent, UNSAMPLED } from './traceparent.ts'

/** Work that a request has left behind, such as the completion of an index, belongs to its trace for so long. A loop that it began does not for ever. */
const AFTERMATH_MS = 1000

interface TracerHost {
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'tracing'>
  readonly options: Options
  readonly log: Logger
}

export class Tracer {
  readonly #host: TracerHost
  readonly #queue: SpanQueue
  readonly #unwatch: () => void
  /** '': off. */
  #url = ''
  #ratio = 1

  /** @param name "osd.3", "client.admin". */
  constructor(host: TracerHost, name: string) {
    this.#host = host
    this.#queue = new SpanQueue(host.env, host.log, async (spans) => host.env.tracing?.send(this.#url, name, spans))
    this.#unwatch = host.options.onChange((option) => option.startsWith('otel_') && this.#configure())
    this.#configure()
  }
  #configure(): void {
    const { env, options } = this.#host
    if (!env.tracing) return
    const endpoint = options.get('otel_exporter_otlp_endpoint')
    this.#url = endpoint === '' ? env.tracing.url : endpoint.replace(/(\/v1\/traces)?\/?$/, '/v1/traces')
    if (!this.isOn) this.#queue.clear()
    else this.#ratio = 'otel_traces_sample_ratio' in options.diff() ? options.get('otel_traces_sample_ratio') : env.tracing.ratio
  }

  get isOn(): boolean {
    return this.#url !== ''
  }

  /** A span within `traceparent`, or without one the first of a new trace. Undefined: this work is not traced. */
  begin(kind: SpanRecord['kind'], traceparent: string): Span | undefined {
    const { tracing, random } = this.#host.env
    if (!this.isOn || !tracing) return undefined
    const parent = parseTraceparent(traceparent)
    if (!(parent ? parent.isSampled : random.float() < this.#ratio)) return undefined
    const id = (bytes: number): string => Buffer.from(random.bytes(bytes)).toString('hex')
    const begun = { traceId: parent?.traceId ?? id(16), spanId: id(8), parentId: parent?.spanId, kind, startMs: tracing.now() }
    return new Span(begun, (span) => this.isOn && this.#queue.add({ ...span, endMs: tracing.now() }))
  }
  /** The same for work that is only ever part of other work. */
  follow(kind: SpanRecord['kind'], traceparent: string | undefined): Span | undefined {
    return traceparent ? this.begin(kind, traceparent) : undefined
  }

  /** Serves a request so that `ofRequest` names its span, in all that it calls and awaits. */
  async serve({ traceparent }: Span, work: () => Promise<void>): Promise<void> {
    const { tracing, clock } = this.#host.env
    const scope = { traceparent, untilMs: Number.POSITIVE_INFINITY }
    try {
      await (tracing ? tracing.within(scope, work) : work())
    } finally {
      scope.untilMs = clock.monotonic() + AFTERMATH_MS
    }
  }
  /** The traceparent of the request that is being served. A server's chores are not traced. */
  get ofRequest(): string {
    const { tracing, clock } = this.#host.env
    const scope = tracing?.scope()
    return scope && clock.monotonic() < scope.untilMs ? scope.traceparent : UNSAMPLED
  }

  /** Sends what is left. Undefined: there is nothing to wait for. */
  close(): Promise<void> | undefined {
    this.#unwatch()
    return this.#queue.isIdle ? undefined : this.#queue.close()
  }
}
