// The tracer of one daemon or client. The `otel_*` options configure it, and the process's environment supplies the defaults.
// - Without a collector it draws no random numbers, sets no timers and allocates nothing.
// - The first tracer on an operation's path makes the sampling decision, and the others follow it.
import type { Logger, Options } from '../base/mod.ts'
import type { Env, SpanRecord } from '../env/mod.ts'
import { SpanQueue } from './queue.ts'
import { Span } from './span.ts'
import { parseTraceparent, UNSAMPLED } from './traceparent.ts'

/**
 * The time for which background work started by a request, such as completing an index update, still belongs to its trace. The limit
 * excludes long-running loops.
 */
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
  /** '' if tracing is off. */
  #url = ''
  #ratio = 1

  /** @param name such as "osd.3" or "client.admin". */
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

  /** Begins a child span of `traceparent`, or the root of a new trace if there is none. Returns undefined if the work is not traced. */
  begin(kind: SpanRecord['kind'], traceparent: string): Span | undefined {
    const { tracing, random } = this.#host.env
    if (!this.isOn || !tracing) return undefined
    const parent = parseTraceparent(traceparent)
    if (!(parent ? parent.isSampled : random.float() < this.#ratio)) return undefined
    const id = (bytes: number): string => Buffer.from(random.bytes(bytes)).toString('hex')
    const begun = { traceId: parent?.traceId ?? id(16), spanId: id(8), parentId: parent?.spanId, kind, startMs: tracing.now() }
    return new Span(begun, (span) => this.isOn && this.#queue.add({ ...span, endMs: tracing.now() }))
  }
  /** Like `begin`, but never starts a new trace. */
  follow(kind: SpanRecord['kind'], traceparent: string | undefined): Span | undefined {
    return traceparent ? this.begin(kind, traceparent) : undefined
  }

  /** Serves a request so that `ofRequest` returns its span in everything that it calls and awaits. */
  async serve({ traceparent }: Span, work: () => Promise<void>): Promise<void> {
    const { tracing, clock } = this.#host.env
    const scope = { traceparent, untilMs: Number.POSITIVE_INFINITY }
    try {
      await (tracing ? tracing.within(scope, work) : work())
    } finally {
      scope.untilMs = clock.monotonic() + AFTERMATH_MS
    }
  }
  /** The traceparent of the current request. A server's background work is not traced. */
  get ofRequest(): string {
    const { tracing, clock } = this.#host.env
    const scope = tracing?.scope()
    return scope && clock.monotonic() < scope.untilMs ? scope.traceparent : UNSAMPLED
  }

  /** Sends the remaining spans. Returns undefined if there is nothing to wait for. */
  close(): Promise<void> | undefined {
    this.#unwatch()
    return this.#queue.isIdle ? undefined : this.#queue.close()
  }
}
