// Calls between two threads of a gateway. Calls in one direction begin in the order in which they were made. The link needs no timeout,
// because the threads end together, and the limit on requests bounds the calls in flight.
import { isError, isInterruption, logFailure, processLog, SepiolaError } from '../../../base/mod.ts'
import { S3Error } from '../errors.ts'

/** The part of a MessagePort that a link uses. */
export interface Port {
  postMessage(message: unknown, transferred?: never[]): void
  on(event: 'message', listener: (message: Message) => void): unknown
}
export type Procedure = (...args: never[]) => unknown

/** Cloning an error would lose its class and its fields. */
type PackedError = readonly [kind: 's3' | 'cluster' | 'other', fields: object]
/** A call with the id 0 gets no answer. */
type Message =
  | readonly [kind: 'call', id: number, name: string, args: never[]]
  | readonly [kind: 'result', id: number, value: unknown]
  | readonly [kind: 'error', id: number, error: PackedError]

function pack(error: unknown): PackedError {
  const { name, message, stack } = isError(error) ? error : new Error(String(error))
  if (error instanceof S3Error) return ['s3', { ...error, message, stack }]
  if (!(error instanceof SepiolaError)) return ['other', { name, message, stack }]
  return ['cluster', { name, message, stack, code: error.code, retriable: error.retriable, why: (error as { why?: string }).why }]
}
const blankErrors = { s3: () => new S3Error('InternalError'), cluster: () => new SepiolaError('EIO', ''), other: () => new Error() }
const unpack = ([kind, fields]: PackedError): Error => Object.assign(blankErrors[kind](), fields)

export class Link {
  readonly #port: Port
  readonly #procedures: ReadonlyMap<string, Procedure>
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>()
  #lastId = 0

  /** @param procedures what the other thread may call. */
  constructor(port: Port, procedures: ReadonlyMap<string, Procedure>) {
    this.#port = port
    this.#procedures = procedures
    port.on('message', (message) => {
      if (message[0] === 'call') this.#answer(message[1], this.#run(message[2], message[3]))
      else this.#settle(message)
    })
  }

  call(name: string, args: readonly unknown[]): Promise<unknown> {
    const answer = Promise.withResolvers()
    this.#port.postMessage(['call', ++this.#lastId, name, args])
    this.#waiting.set(this.#lastId, answer)
    return answer.promise
  }

  /** Like `call`, but the other thread logs a failure and does not answer. */
  tell(name: string, args: readonly unknown[], transferred?: object): void {
    this.#port.postMessage(['call', 0, name, args], transferred && [transferred as never])
  }

  #settle(message: Exclude<Message, { 0: 'call' }>): void {
    const [, id] = message
    const answer = this.#waiting.get(id)
    this.#waiting.delete(id)
    if (message[0] === 'result') answer?.resolve(message[2])
    else answer?.reject(unpack(message[2]))
  }

  async #run(name: string, args: never[]): Promise<unknown> {
    const procedure = this.#procedures.get(name)
    if (!procedure) throw new Error(`internal error: a gateway thread has no procedure '${name}'`)
    return procedure(...args)
  }

  #answer(id: number, result: Promise<unknown>): void {
    if (id === 0) result.catch(logFailure(processLog, 'a call between gateway threads has failed', isInterruption))
    else
      result
        .then((value) => this.#port.postMessage(['result', id, value]))
        .catch((error: unknown) => this.#port.postMessage(['error', id, pack(error)]))
  }
}
