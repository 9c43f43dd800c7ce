// S3 fault injection: makes matching requests fail, stall or lose their connection, as requests to AWS sometimes do.

import { checkFaultNames, isBytes, misspelledKey, SepiolaError } from '../../base/mod.ts'
import { type Env, sleep } from '../../env/mod.ts'
import { operationNames } from '../api/s3/mod.ts'
import { messageOf } from '../common/errors.ts'
import type { OnFirst, Threads } from '../common/threads/mod.ts'
import type { RequestNotes } from '../http/notes.ts'
import type { S3Response } from '../http/response.ts'
import { xmlDocument } from '../http/xml/mod.ts'

/** A fault to inject into matching S3 requests. Without `status`, `cut` or `half`, the requests are only delayed. */
export interface S3Fault {
  /**
   * The requests to match: an AWS operation name, optionally followed by a bucket and key. '*' matches any text, as in 'PutObject
   * photos/*', 'List*' and '* photos/cat.jpg'.
   */
  readonly on: string
  /** The HTTP status to return instead of the result: 400 to 599, or 200 with an error document, as slow operations can return. */
  readonly status?: number | undefined
  /** The code in the error document. Default: the code that AWS sends with the status, such as SlowDown for 503. */
  readonly code?: string | undefined
  /** Closes the connection without a response. */
  readonly cut?: boolean | undefined
  /** Closes the connection halfway through the response body. */
  readonly half?: boolean | undefined
  /** Injects the fault after the operation has succeeded, so that the change takes effect although the client sees a failure. */
  readonly after?: boolean | undefined
  /** The delay in milliseconds, from 1 to 600,000. */
  readonly delayMs?: number | undefined
  /** The number of requests to affect. Default: all matching requests until the fault is removed. */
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

/** `*` matches any text. */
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
/** Returns matchers for the operation and for BUCKET/KEY. A bucket without a key matches every key in it. */
function patternsOf({ on }: S3Fault): { operation: Matcher; target: Matcher } {
  const space = on.trim().indexOf(' ')
  const [operation, target] = space < 0 ? [on.trim(), '*'] : [on.trim().slice(0, space), on.trim().slice(space).trim()]
  return { operation: patternOf(operation), target: patternOf(target.includes('/') || target === '*' ? target : `${target}/*`) }
}

function unknownOperation(name: string): SepiolaError {
  const intended = misspelledKey(name, [...operationNames])
  return invalid(
    `unknown S3 operation '${name}'${intended ? `; did you mean '${intended}'?` : ': expected a name or pattern such as PutObject, GetObject or List*'}`,
  )
}

/** Validates a fault and returns it. @throws SepiolaError EINVAL if it matches no operation, or has invalid or conflicting options. */
export function checkFault(fault: S3Fault): S3Fault {
  // A fault that `Cluster.faults` returns has an id.
  checkFaultNames<S3Fault & { id?: string }>(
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
  if (typeof on !== 'string' || on.trim() === '')
    throw invalid("an S3 fault requires an operation, optionally followed by a bucket and key, for example 'PutObject photos/*'")
  const { operation } = patternsOf(fault)
  if (![...operationNames].some((name) => operation(name))) throw unknownOperation(on.trim().split(' ')[0] as string)
  if (status !== undefined && status !== 200 && !isWhole(status, 400, 599))
    throw invalid(`invalid status ${status} for an S3 fault: expected 400 to 599, or 200 for an error in the response body`)
  if (code !== undefined && !/^[A-Za-z][\w.]{0,99}$/.test(code))
    throw invalid(`invalid S3 error code '${code}': expected a code such as SlowDown`)
  if (code !== undefined && status === undefined) throw invalid('an S3 fault with an error code also requires a status')
  if ([status !== undefined, cut, half].filter(Boolean).length > 1)
    throw invalid("an S3 fault can have only one of 'status', 'cut' and 'half'")
  if (half && after) throw invalid("'after' cannot be used with 'half', which always takes effect after the operation")
  if (delayMs !== undefined && !isWhole(delayMs, 1, DELAY_MAX_MS))
    throw invalid(`invalid delay ${delayMs} ms for an S3 fault: expected 1 to ${DELAY_MAX_MS} ms`)
  if (times !== undefined && !isWhole(times, 1, TIMES_MAX))
    throw invalid(`invalid count ${times} for an S3 fault: expected 1 to ${TIMES_MAX} times`)
  if (status === undefined && !cut && !half && delayMs === undefined)
    throw invalid("an S3 fault requires an effect: a status, a delay, 'cut' or 'half'")
  return fault
}

/** A request that is matched against the faults. */
export interface FaultyCall {
  readonly id: string
  readonly method: string
  readonly rawPath: string
  readonly operation: string
  readonly bucket: string
  readonly key: string
  readonly notes?: RequestNotes | undefined
}

interface ActiveFault {
  readonly fault: S3Fault
  readonly operation: Matcher
  readonly target: Matcher
  readonly serial: number
  left: number
}

/** The active faults of one gateway. Its first thread counts their uses. */
export class FaultPoint {
  readonly #timers: Env['timers']
  #active: readonly ActiveFault[] = []
  #serials = 0
  #onUse: (fault: S3Fault) => void = () => {}
  readonly #take: OnFirst<[operation: string, target: string], Pick<ActiveFault, 'fault' | 'serial'> | undefined>
  readonly #returnUnused: OnFirst<[serial: number], void>

  constructor(timers: Env['timers'], threads: Threads) {
    this.#take = threads.onFirst('take fault', (operation: string, target: string) => {
      const met = this.#find(operation, target)
      if (met) met.left--
      return met && { fault: met.fault, serial: met.serial }
    })
    this.#returnUnused = threads.onFirst('return fault', (serial: number) => {
      for (const one of this.#active) if (one.serial === serial) one.left++
    })
    this.#timers = timers
  }
  get isIdle(): boolean {
    return this.#active.length === 0
  }

  /** Replaces the active faults. @param onUse called before the response for each request that matches a fault with `times`. */
  set(faults: readonly S3Fault[], onUse: (fault: S3Fault) => void): void {
    this.#active = faults.map((fault) => ({
      fault,
      serial: ++this.#serials,
      ...patternsOf(fault),
      left: fault.times ?? Number.POSITIVE_INFINITY,
    }))
    this.#onUse = onUse
  }

  #find(operation: string, target: string): ActiveFault | undefined {
    return this.#active.find((one) => one.left > 0 && one.operation(operation) && one.target(target))
  }

  /** Runs a request, applying the first fault that matches it. */
  async answer(call: FaultyCall, work: () => Promise<S3Response>): Promise<S3Response> {
    const target = `${call.bucket}/${call.key}`
    const taken = this.#find(call.operation, target) && (await this.#take(call.operation, target))
    if (!taken) return work()
    const { fault, serial } = taken
    let done: S3Response | undefined
    if (fault.after || fault.half) {
      try {
        done = await work()
      } catch (error) {
        await this.#returnUnused(serial) // the request failed without the fault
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

function errorOf(fault: S3Fault, status: number, { id, method, rawPath, notes }: FaultyCall): S3Response {
  const code = fault.code ?? codes[status] ?? 'InternalError'
  if (notes) notes.failure = { code, reason: `a fault was injected for '${fault.on}'` }
  if (method === 'HEAD') return { status }
  const fields = { Code: code, Message: messageOf(code) ?? code, Resource: rawPath, RequestId: id, HostId: id }
  return { status, body: xmlDocument('Error', fields, '') }
}
