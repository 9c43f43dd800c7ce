// Errors on demand: requests that a fault is for are answered otherwise than they would be, as AWS would answer on a bad day.
import { checkOptions, isBytes, misspelledKey, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { sleep } from '../bucket/context.ts'
import { messageOf } from '../common/errors.ts'
import type { S3Response } from '../s3/operation.ts'
import { operationNames } from '../s3/operation-names.ts'
import { xmlDocument } from '../xml/mod.ts'

/** One kind of trouble for some requests. Without `status`, `cut` or `half` they are late, and nothing else. */
export interface S3Fault {
  /** An operation as AWS names it, then a bucket and a key; '*' is any text: 'PutObject photos/*', 'List*', '* photos/cat.jpg'. */
  readonly on: string
  /** What is answered in place of the result: 503, 500, 404; 200 with an error in the document, as slow operations may end. */
  readonly status?: number | undefined
  /** The code in the error document; default: what AWS sends with the status, such as SlowDown with 503. */
  readonly code?: string | undefined
  /** The connection ends without an answer. */
  readonly cut?: boolean | undefined
  /** The connection ends in the middle of the answer's body. */
  readonly half?: boolean | undefined
  /** Only once the work is done: it has happened, and the client does not know. */
  readonly after?: boolean | undefined
  /** How much later everything happens. */
  readonly delayMs?: number | undefined
  /** For so many requests; default: until it is taken back. */
  readonly times?: number | undefined
}

const DELAY_MAX_MS = 600_000
const TIMES_MAX = 1_000_000

const codes: Readonly<Record<number, string>> = {
  200: 'InternalError',
  400: 'BadRequest',
  403: 'AccessDenied',
  404: 'NoSuchKey',
  405: 'MethodNotAllowed',
  408: 'RequestTimeout',
  409: 'OperationAborted',
  411: 'MissingContentLength',
  412: 'PreconditionFailed',
  416: 'InvalidRange',
  429: 'TooManyRequests',
  500: 'InternalError',
  501: 'NotImplemented',
  502: 'BadGateway',
  503: 'SlowDown',
  504: 'GatewayTimeout',
}

type Matcher = (text: string) => boolean

const invalid = (text: string): SepiolaError => new SepiolaError('EINVAL', text)
const isWhole = (value: number, min: number, max: number): boolean => Number.isInteger(value) && value >= min && value <= max

/** `*` stands for any text. */
function patternOf(pattern: string): Matcher {
  const [first = '', ...middle] = pattern.split('*')
  const last = middle.pop()
  if (last === undefined) return (text) => text === first
  return (text) => {
    let at = first.length
    for (const part of middle) {
      const found = text.indexOf(part, at)
      if (found < 0) return false
      at = found + part.length
    }
    return at <= text.length - last.length && text.startsWith(first) && text.endsWith(last)
  }
}
/** The operation, and the bucket with its key; a bucket alone stands for all that is in it. */
function patternsOf({ on }: S3Fault): { operation: Matcher; target: Matcher } {
  const space = on.trim().indexOf(' ')
  const [operation, target] = space < 0 ? [on.trim(), '*'] : [on.trim().slice(0, space), on.trim().slice(space).trim()]
  return { operation: patternOf(operation), target: patternOf(target.includes('/') || target === '*' ? target : `${target}/*`) }
}

function unknownOperation(name: string): SepiolaError {
  const intended = misspelledKey(name, [...operationNames])
  return invalid(
    `'${name}' is no operation of S3${intended ? `; did you mean '${intended}'?` : ': PutObject, GetObject, List* and the like are'}`,
  )
}

/** @throws SepiolaError EINVAL for what would never happen, or is not to be had. */
export function checkFault(fault: S3Fault): S3Fault {
  // A fault that `Cluster.faults` returns has an id.
  checkOptions<S3Fault & { id?: string }>(
    fault,
    {
      on: 'string',
      status: 'number',
      code: 'string',
      cut: 'boolean',
      half: 'boolean',
      after: 'boolean',
      delayMs: 'number',
      times: 'number',
      id: 'string',
    },
    'S3 fault option',
  )
  const { on, status, code, cut, half, after, delayMs, times } = fault ?? {}
  if (typeof on !== 'string' || on.trim() === '') throw invalid("an S3 fault is for an operation, a bucket and a key: 'PutObject photos/*'")
  const { operation } = patternsOf(fault)
  if (![...operationNames].some((name) => operation(name))) throw unknownOperation(on.trim().split(' ')[0] as string)
  if (status !== undefined && status !== 200 && !isWhole(status, 400, 599))
    throw invalid(`an S3 fault has a status from 400 to 599, or 200 with an error in the document, not ${status}`)
  if (code !== undefined && !/^[A-Za-z][\w.]{0,99}$/.test(code)) throw invalid(`'${code}' is no error code of S3, such as SlowDown`)
  if (code !== undefined && status === undefined) throw invalid('an error code of S3 comes with a status')
  if ([status !== undefined, cut, half].filter(Boolean).length > 1)
    throw invalid('an S3 fault is a status, a cut or half a body, not several of them')
  if (half && after) throw invalid('half a body comes after the work in any case')
  if (delayMs !== undefined && !isWhole(delayMs, 1, DELAY_MAX_MS))
    throw invalid(`an S3 fault delays by 1 to ${DELAY_MAX_MS} ms, not ${delayMs}`)
  if (times !== undefined && !isWhole(times, 1, TIMES_MAX)) throw invalid(`an S3 fault happens 1 to ${TIMES_MAX} times, not ${times}`)
  if (status === undefined && !cut && !half && delayMs === undefined)
    throw invalid('what is to happen? An S3 fault has a status, a delay, a cut connection or half a body')
  return fault
}

/** The request that may meet a fault. */
export interface FaultyCall {
  readonly id: string
  readonly method: string
  readonly rawPath: string
  readonly operation: string
  readonly bucket: string
  readonly key: string
}

interface ActiveFault {
  readonly fault: S3Fault
  readonly operation: Matcher
  readonly target: Matcher
  left: number
}

/** The faults in force in one gateway. */
export class FaultPoint {
  readonly #timers: Env['timers']
  #active: readonly ActiveFault[] = []
  #onUse: (fault: S3Fault) => void = () => {}

  constructor(timers: Env['timers']) {
    this.#timers = timers
  }
  get isIdle(): boolean {
    return this.#active.length === 0
  }

  /** In place of those there were. @param onUse called for each request that meets a fault with `times`, before it is answered. */
  set(faults: readonly S3Fault[], onUse: (fault: S3Fault) => void): void {
    this.#active = faults.map((fault) => ({ fault, ...patternsOf(fault), left: fault.times ?? Number.POSITIVE_INFINITY }))
    this.#onUse = onUse
  }

  /** Does the work of a request, unless the first fault that is for it has other plans. */
  async answer(call: FaultyCall, work: () => Promise<S3Response>): Promise<S3Response> {
    const target = `${call.bucket}/${call.key}`
    const met = this.#active.find((one) => one.left > 0 && one.operation(call.operation) && one.target(target))
    if (!met) return work()
    met.left--
    const { fault } = met
    let done: S3Response | undefined
    if (fault.after || fault.half) {
      try {
        done = await work()
      } catch (error) {
        met.left++ // it has failed by itself
        throw error
      }
    }
    if (fault.times !== undefined) this.#onUse(fault)
    if (fault.delayMs) await sleep(this.#timers, fault.delayMs)
    if (fault.status !== undefined) return errorOf(fault, fault.status, call)
    if (fault.cut) return { status: 200, cut: 'whole' }
    done ??= await work()
    return fault.half ? { ...done, cut: hasBody(done) ? 'half' : 'whole' } : done
  }
}

const hasBody = ({ status, body, length }: S3Response): boolean =>
  status !== 204 && body !== undefined && (typeof body === 'string' || isBytes(body) ? body.length : (length ?? 0)) > 0

function errorOf(fault: S3Fault, status: number, { id, method, rawPath }: FaultyCall): S3Response {
  const code = fault.code ?? codes[status] ?? 'InternalError'
  if (method === 'HEAD') return { status }
  const fields = { Code: code, Message: messageOf(code) ?? code, Resource: rawPath, RequestId: id, HostId: id }
  return { status, body: xmlDocument('Error', fields, '') }
}
