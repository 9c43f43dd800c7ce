// The requests that the gateways of a test cluster have answered, so that a test can assert what its code has sent.
import { setImmediate as turn } from 'node:timers/promises'
import { SepiolaError } from '../src/base/mod.ts'
import type { RequestRecord } from '../src/rgw/mod.ts'
import type { ClusterOptions } from './config/options.ts'

const RECORDED_MAX = 50_000

/** A fixture records requests unless its options forbid that, or its gateways run in other processes. */
export const withRecording = (options: ClusterOptions): ClusterOptions => ({
  ...options,
  recordRequests: options.recordRequests ?? options.mode !== 'processes',
})

export class RecordedRequests {
  /** Undefined if requests are not recorded. */
  #records: RequestRecord[] | undefined
  #hasOverflowed = false
  readonly add: ((record: RequestRecord) => void) | undefined

  constructor(isOn: boolean | undefined) {
    if (!isOn) return
    this.#records = []
    this.add = (record) => {
      if ((this.#records?.length ?? 0) < RECORDED_MAX) this.#records?.push(record)
      else this.#hasOverflowed = true
    }
  }

  /** @throws SepiolaError EINVAL, or E2BIG, because an incomplete list could pass a test wrongly. */
  async list(): Promise<RequestRecord[]> {
    // A client in this process can have the end of a response before the gateway has finished the request.
    await turn()
    if (!this.#records)
      throw new SepiolaError('EINVAL', "this cluster does not record requests: start it in mode 'inline' with { recordRequests: true }")
    if (this.#hasOverflowed)
      throw new SepiolaError(
        'E2BIG',
        `more than ${RECORDED_MAX} requests were made; call clearRequests before the requests that you want to check`,
      )
    // A gateway omits a field by leaving it undefined, and a caller in another process must see the same record.
    return JSON.parse(JSON.stringify(this.#records)) as RequestRecord[]
  }

  async clear(): Promise<void> {
    await turn()
    this.#records &&= []
    this.#hasOverflowed = false
  }
}
