// Span: one unit of work in progress in a daemon or client.
import { errorCodeOf } from '../base/mod.ts'
import type { SpanRecord } from '../env/mod.ts'
import { formatTraceparent } from './traceparent.ts'

/** The maximum length of an attribute. Clients choose the names, and the span queue must stay small. */
const TEXT_MAX = 1024
/** The codes that mark a span as failed. Other codes are expected results, such as ENOENT. */
const FAILURES: ReadonlySet<string> = new Set(['EIO', 'ENOSPC', 'EDQUOT', 'EPERM', 'EACCES', 'ESHUTDOWN', 'ETIMEDOUT', 'EINVAL'])

type SpanStart = Pick<SpanRecord, 'traceId' | 'spanId' | 'parentId' | 'kind' | 'startMs'>
type Attributes = Readonly<Record<string, string | number | undefined>>
type OnEnd = (span: Omit<SpanRecord, 'endMs'>) => void

export class Span {
  /** The traceparent for this span's children. */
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
  /** Sets attributes, and skips empty values. Never pass data, keys or signatures. */
  set(attributes: Attributes): this {
    for (const [key, value] of Object.entries(attributes)) {
      if (typeof value === 'number') this.#attributes[key] = value
      // Object names may contain any bytes, and a collector rejects a whole batch if one string is not UTF-8.
      else if (value) this.#attributes[key] = value.slice(0, TEXT_MAX).replace(/\p{Cs}/gu, '\ufffd')
    }
    return this
  }

  /** Ends the span. Later calls are ignored. @param error a short error code if the work failed. */
  end(error?: string): void {
    this.#onEnd?.({ ...this.#begun, name: this.#name, attributes: { ...this.#attributes }, error })
    this.#onEnd = undefined
  }
  /** @param result an OSD's result, which is a negative errno on failure. */
  endWith(result: number): void {
    const code = result < 0 ? errorCodeOf(result) : 'OK'
    this.set({ 'rados.result': code }).end(FAILURES.has(code) ? code : undefined)
  }
}
