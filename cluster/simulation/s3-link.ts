// The link between an S3 client and the simulated gateway. It delays, rejects and drops requests and responses.
import { xxh32 } from '../../src/base/mod.ts'
import { SimRandom, type SimWorld } from '../../src/env/sim/mod.ts'
import type { InProcessRequest, InProcessResponse } from '../../src/rgw/mod.ts'
import type { Driver } from './driver.ts'
import type { RandomFaults } from './faults/random-faults.ts'
import type { GatewayProcess } from './gateway.ts'

export interface LinkRequest extends Pick<InProcessRequest, 'method' | 'url' | 'headers' | 'body'> {
  readonly signal: AbortSignal | undefined
}

export const EPOCH_MS = Date.UTC(2026, 0, 1)
const LATENCY_MS = [0.1, 2] as const
/** The maximum delays before a client notices a lost connection. Other clients may do a lot of work meanwhile. */
const SILENCES_MS = [2, 50, 50, 1000]
/** The maximum number of failures per call, so that the three attempts of the AWS SDK succeed. */
const FAILURES_MAX = 2
const SKEW_MS = 15 * 60_000
const SLOW_DOWN =
  '<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>'

/** Creates an error like node:http's, so that clients retry for the same reasons. */
export const socketError = (code: 'ECONNRESET' | 'ECONNREFUSED', message: string): Error => Object.assign(new Error(message), { code })

export class S3Link {
  readonly #world: SimWorld
  readonly #driver: Driver
  readonly #gateway: GatewayProcess
  readonly #randomFaults: RandomFaults
  readonly #random: SimRandom
  /** The number of times that faults have made each call fail. */
  readonly #failures = new Map<string, number>()

  constructor(world: SimWorld, driver: Driver, gateway: GatewayProcess, randomFaults: RandomFaults) {
    this.#world = world
    this.#driver = driver
    this.#gateway = gateway
    this.#randomFaults = randomFaults
    this.#random = new SimRandom(world.seed, 'S3 link')
  }

  /** @throws an error from `socketError`, or the signal's reason. */
  send(request: LinkRequest): Promise<InProcessResponse> {
    const { method, url, signal } = request
    // Remove the parameters that differ between runs.
    const name = `${method} ${url.replace(/(?<=[?&])(x-id|x-amz-[\w-]+|AWSAccessKeyId|Signature|Expires)=[^&]*&?/gi, '').replace(/[?&]$/, '')}`
    return this.#driver.wait(name, () => {
      signal?.throwIfAborted()
      this.#world.scheduler.trace(xxh32(Buffer.from(name)))
      this.#randomFaults.onCall()
      return new Promise<InProcessResponse>((resolve, reject) => {
        const giveUp = (): void => reject(signal?.reason)
        signal?.addEventListener('abort', giveUp)
        this.#exchange(name, request)
          .then(resolve, reject)
          .finally(() => signal?.removeEventListener('abort', giveUp))
      })
    })
  }

  async #exchange(name: string, request: LinkRequest): Promise<InProcessResponse> {
    const [world, random, randomFaults] = [this.#world, this.#random, this.#randomFaults]
    const call = request.headers['amz-sdk-invocation-id'] ?? name
    const failures = this.#failures.get(call) ?? 0
    this.#failures.delete(call)
    const countFailure = (): void => void this.#failures.set(call, failures + 1)
    const hangUp = async (why: string): Promise<never> => {
      countFailure()
      await world.sleep(random.float() * random.pick(SILENCES_MS))
      throw socketError('ECONNRESET', `socket hang up (seed ${world.seed}: ${why})`)
    }
    const isSpared = failures >= FAILURES_MAX && randomFaults.isMild
    const fault = isSpared ? undefined : randomFaults.drawForRequest()
    await world.sleep(random.between(LATENCY_MS))
    if (fault === 'lost-request') {
      randomFaults.note(fault, `${name} did not arrive`)
      return hangUp('the request was lost')
    }
    if (fault === 'slow-down') {
      randomFaults.note(fault, `${name} was rejected with 503`)
      countFailure()
      return { status: 503, headers: { 'content-type': 'application/xml' }, body: Buffer.from(request.method === 'HEAD' ? '' : SLOW_DOWN) }
    }
    if (fault === 'late-request') {
      const lateMs = Math.ceil(random.float() * random.pick([100, 2000]))
      randomFaults.note(fault, `${name} failed for the client, but arrives ${lateMs} ms later`)
      randomFaults.beside(() => world.sleep(lateMs).then(() => this.#ask(request)))
      countFailure()
      throw socketError('ECONNRESET', `socket hang up (seed ${world.seed}: the request is late)`)
    }
    const delayMs = fault === 'delay' ? Math.ceil(random.float() * random.pick([50, 500, 3000])) : 0
    const isAnswerLate = delayMs > 0 && random.chance(0.5)
    if (delayMs > 0) randomFaults.note('delay', `${isAnswerLate ? 'the response to ' : ''}${name} is delayed by ${delayMs} ms`)
    if (delayMs > 0 && !isAnswerLate) await world.sleep(delayMs)

    const answer = await (isSpared ? randomFaults.sparingGateway(() => this.#ask(request)) : this.#ask(request))
    await world.sleep(random.between(LATENCY_MS) + (isAnswerLate ? delayMs : 0))
    if (answer === 'refused') throw socketError('ECONNREFUSED', 'connect ECONNREFUSED (the gateway is down)')
    if (answer === 'died' || answer.cut === 'whole') return hangUp(answer === 'died' ? 'the gateway died' : 'injected')
    world.scheduler.trace(answer.status)
    if (fault === 'lost-answer') {
      randomFaults.note(fault, `${name} returned ${answer.status}, but the response was lost`)
      return hangUp('the response was lost')
    }
    if (fault === 'half-answer' && answer.body.length > 0) {
      randomFaults.note(fault, `the response to ${name} was truncated`)
      countFailure()
      return { ...answer, body: answer.body.subarray(0, answer.body.length >> 1), cut: 'half' }
    }
    if (request.method !== 'GET' && request.method !== 'HEAD') randomFaults.onAnswer()
    return answer
  }

  /** A request that has been sent is executed, even if its client has aborted it. */
  #ask(request: LinkRequest): ReturnType<GatewayProcess['answer']> {
    return this.#gateway.answer({ ...request, signal: new AbortController().signal, signersNowMs: this.#signersNowMs(request) })
  }

  /** Clients sign with the real clock, so their dates are accepted as current. Only a URL that was signed with virtual time expires. */
  #signersNowMs({ url, headers }: LinkRequest): number | undefined {
    const inUrl = /[?&]X-Amz-Date=(\w+)/.exec(url)?.[1]
    const date = inUrl ?? headers['x-amz-date'] ?? headers['date'] ?? ''
    const signedMs = Date.parse(date.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'))
    const isVirtual = inUrl !== undefined && signedMs >= EPOCH_MS && signedMs <= EPOCH_MS + this.#world.nowMs + SKEW_MS
    return isVirtual || Number.isNaN(signedMs) ? undefined : signedMs
  }
}
