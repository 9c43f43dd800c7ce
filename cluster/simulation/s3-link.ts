// The way between an S3 client and the simulated gateway, on which requests and answers are late, refused or lost.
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
/** A client learns at once that its connection is gone, or after others have done much. */
const SILENCES_MS = [2, 50, 50, 1000]
/** With three attempts, as AWS's SDK makes, a call gets through. */
const FAILURES_MAX = 2
const SKEW_MS = 15 * 60_000
const SLOW_DOWN =
  '<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>'

/** As node:http makes them, so that clients try again for the same reasons. */
export const socketError = (code: 'ECONNRESET' | 'ECONNREFUSED', message: string): Error => Object.assign(new Error(message), { code })

export class S3Link {
  readonly #world: SimWorld
  readonly #driver: Driver
  readonly #gateway: GatewayProcess
  readonly #randomFaults: RandomFaults
  readonly #random: SimRandom
  /** How often each call has failed by faults. */
  readonly #failures = new Map<string, number>()

  constructor(world: SimWorld, driver: Driver, gateway: GatewayProcess, weather: RandomFaults) {
    this.#world = world
    this.#driver = driver
    this.#gateway = gateway
    this.#randomFaults = weather
    this.#random = new SimRandom(world.seed, 'S3 link')
  }

  /** @throws what `socketError` makes, or the signal's reason. */
  send(request: LinkRequest): Promise<InProcessResponse> {
    const { method, url, signal } = request
    // Without what differs from run to run.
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
    const [world, random, weather] = [this.#world, this.#random, this.#randomFaults]
    const call = request.headers['amz-sdk-invocation-id'] ?? name
    const harms = this.#failures.get(call) ?? 0
    this.#failures.delete(call)
    const harmed = (): void => void this.#failures.set(call, harms + 1)
    const hangUp = async (why: string): Promise<never> => {
      harmed()
      await world.sleep(random.float() * random.pick(SILENCES_MS))
      throw socketError('ECONNRESET', `socket hang up (seed ${world.seed}: ${why})`)
    }
    const isSpared = harms >= FAILURES_MAX && weather.isMild
    const fault = isSpared ? undefined : weather.drawForRequest()
    await world.sleep(random.between(LATENCY_MS))
    if (fault === 'lost-request') {
      weather.note(fault, `${name} did not arrive`)
      return hangUp('the request was lost')
    }
    if (fault === 'slow-down') {
      weather.note(fault, `${name} was answered 503`)
      harmed()
      return { status: 503, headers: { 'content-type': 'application/xml' }, body: Buffer.from(request.method === 'HEAD' ? '' : SLOW_DOWN) }
    }
    if (fault === 'late-request') {
      const lateMs = Math.ceil(random.float() * random.pick([100, 2000]))
      weather.note(fault, `${name} is given up, and arrives ${lateMs} ms later`)
      weather.beside(() => world.sleep(lateMs).then(() => this.#ask(request)))
      harmed()
      throw socketError('ECONNRESET', `socket hang up (seed ${world.seed}: the request is late)`)
    }
    const delayMs = fault === 'delay' ? Math.ceil(random.float() * random.pick([50, 500, 3000])) : 0
    const isAnswerLate = delayMs > 0 && random.chance(0.5)
    if (delayMs > 0) weather.note('delay', `${isAnswerLate ? 'the answer to ' : ''}${name} takes ${delayMs} ms longer`)
    if (delayMs > 0 && !isAnswerLate) await world.sleep(delayMs)

    const answer = await (isSpared ? weather.sparingGateway(() => this.#ask(request)) : this.#ask(request))
    await world.sleep(random.between(LATENCY_MS) + (isAnswerLate ? delayMs : 0))
    if (answer === 'refused') throw socketError('ECONNREFUSED', 'connect ECONNREFUSED (the gateway is down)')
    if (answer === 'died' || answer.cut === 'whole') return hangUp(answer === 'died' ? 'the gateway died' : 'injected')
    world.scheduler.trace(answer.status)
    if (fault === 'lost-answer') {
      weather.note(fault, `${name} was answered ${answer.status}, which the client never heard`)
      return hangUp('the answer was lost')
    }
    if (fault === 'half-answer' && answer.body.length > 0) {
      weather.note(fault, `the answer to ${name} ended in the middle`)
      harmed()
      return { ...answer, body: answer.body.subarray(0, answer.body.length >> 1), cut: 'half' }
    }
    if (request.method !== 'GET' && request.method !== 'HEAD') weather.onAnswer()
    return answer
  }

  /** A request that has left is carried out, though its client may have given up. */
  #ask(request: LinkRequest): ReturnType<GatewayProcess['answer']> {
    return this.#gateway.answer({ ...request, signal: new AbortController().signal, signersNowMs: this.#signersNowMs(request) })
  }

  /** Clients sign by a clock that is not the simulation's, so their dates are taken as right. Only a URL that was signed by virtual time expires. */
  #signersNowMs({ url, headers }: LinkRequest): number | undefined {
    const inUrl = /[?&]X-Amz-Date=(\w+)/.exec(url)?.[1]
    const date = inUrl ?? headers['x-amz-date'] ?? headers['date'] ?? ''
    const signedMs = Date.parse(date.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'))
    const isVirtual = inUrl !== undefined && signedMs >= EPOCH_MS && signedMs <= EPOCH_MS + this.#world.nowMs + SKEW_MS
    return isVirtual || Number.isNaN(signedMs) ? undefined : signedMs
  }
}
