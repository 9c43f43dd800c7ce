// A span under way: one stretch of work of one daemon or client.
import { errorCodeOf } from '../base/mod.ts'
import type { SpanRecord } from '../env/mod.ts'
import { formatTraceparent } from './traceparent.ts'

/** Clients choose names, and a queue of spans is to stay small. */
const TEXT_MAX = 1024
/** Other codes are answers that callers reckon with, such as "no such object". */
const FAILURES: ReadonlySet<string> = new Set(['EIO', 'ENOSPC', 'EDQUOT', 'EPERM', 'EACCES', 'ESHUTDOWN', 'ETIMEDOUT', 'EINVAL'])

type SpanStart = Pick<SpanRecord, 'traceId' | 'spanId' | 'parentId' | 'kind' | 'startMs'>
type Attributes = Readonly<Record<string, string | number | undefined>>
type OnEnd = (span: Omit<SpanRecord, 'endMs'>) => void

export class Span {
  /** For the spans that are part of this one. */
  readonly traceparent: string
  readonly #begun: SpanStart
  readonly #attributes: Record<string, string | number> = {}
  #name = ''
  #onEnd: OnEnd | undefined

  constructor(begun: SpanStart, onEnd: OnEnd) {
    this.#begun = begun
    this.#onEnd = onEnd
    this.traceparent = formatTraceparent({ ...begun, isSampled: true })
  }

  describe(name: string, attributes: Attributes): this {
    this.#name = name
    return this.set(attributes)
  }
  /** Empty values are left out. Never data, keys or signatures. */
  set(attributes: Attributes): this {
    for (const [key, value] of Object.entries(attributes)) {
      if (typeof value === 'number') this.#attributes[key] = value
      // Names of objects may hold any bytes, and a collector refuses a whole batch for one text that is not UTF-8.
      else if (value) this.#attributes[key] = value.slice(0, TEXT_MAX).replace(/\p{Cs}/gu, '\ufffd')
    }
    return this
  }

  /** Only the first end counts. @param error a short code of why the work has failed. */
  end(error?: string): void {
    this.#onEnd?.({ ...this.#begun, name: this.#name, attributes: { ...this.#attributes }, error })
    this.#onEnd = undefined
  }
  /** @param result an OSD's: negative for an errno. */
  endWith(result: number): void {
    const code = result < 0 ? errorCodeOf(result) : 'OK'
    this.set({ 'rados.result': code }).end(FAILURES.has(code) ? code : undefined)
  }
}
