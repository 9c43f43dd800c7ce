// Signature Versions 4 and 2, in headers and in queries. A request is signed first, and then its claim is mutated.
import { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateValue } from '../mutate/text.ts'
import { CONTENT, elementOf, startGateway } from './gateway.ts'
import { mutatePairs } from './mutate-request.ts'
import { type Request, request, Signer, signV2, withHeaders } from './request.ts'

interface Input {
  readonly request: Request
  /** Presigns the request. */
  readonly expires?: string | undefined
  readonly isTemporary: boolean
  /** A signature depends on the time, so its mutation is drawn from this seed when it is sent. */
  readonly mutation?: number | undefined
}

const samples = [
  request('GET /BUCKET/key'),
  request('GET /BUCKET/key?acl'),
  request('PUT /BUCKET/a é+~', { 'content-type': 'text/plain', 'x-amz-meta-a': 'b  c' }, CONTENT),
]
const words = [
  'AWS ',
  'AWS4-HMAC-SHA256',
  'AWS4-ECDSA-P256-SHA256',
  'UNSIGNED-PAYLOAD',
  'STREAMING-AWS4-HMAC-SHA256-PAYLOAD',
  'host;',
  'aws4_request',
  'sts',
  'Bearer ',
]
const otherHeaders = Object.entries({
  date: 'Thu, 01 Jan 2015 00:00:00 GMT',
  'x-amz-date': '20150101T000000Z',
  'x-amz-security-token': 'e30.e30',
  authorization: 'AWS a:b',
})
const otherParameters = Object.entries({
  'X-Amz-Security-Token': 'e30.e30',
  'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
  AWSAccessKeyId: 'a',
  Expires: '1',
})

const signatures =
  (version: 2 | 4): Target<Input> =>
  async (harness) => {
    const gateway = await startGateway(harness)
    const session = await gateway.must(gateway.call('sts', [['Action', 'GetSessionToken']]))
    const temporary = { accessKey: elementOf(session, 'AccessKeyId'), secretKey: elementOf(session, 'SecretAccessKey') }
    function sign({ request: given, expires, isTemporary }: Input): Request {
      const filled = gateway.fill(given)
      if (version === 2) return signV2(filled, expires)
      const signer = new Signer(isTemporary ? temporary : undefined)
      const full = withHeaders(filled, isTemporary ? { 'x-amz-security-token': elementOf(session, 'SessionToken') } : {})
      return expires === undefined ? signer.inHeader(full) : signer.inQuery(full, expires)
    }
    return {
      ...gateway,
      generate(draw) {
        const lifetime = version === 4 ? '600' : '4000000000'
        const expires = draw.pick([undefined, undefined, lifetime, mutateValue(draw, lifetime)])
        return {
          request: draw.pick(samples),
          expires,
          isTemporary: draw.chance(0.3),
          mutation: draw.chance(0.9) ? draw.below(1e9) : undefined,
        }
      },
      async send(input) {
        const signed = sign(input)
        if (input.mutation === undefined) return (await gateway.send(signed)).ok
        const draw = await Draw.of(input.mutation)
        const options = { words, max: 30_000 }
        const mutated = draw.repeatedly(signed, (current) =>
          draw.chance(input.expires === undefined ? 0.1 : 0.9)
            ? { ...current, query: mutatePairs(draw, current.query, otherParameters, options) }
            : { ...current, headers: mutatePairs(draw, current.headers, otherHeaders, options) },
        )
        return (await gateway.send(mutated)).ok
      },
    }
  }

export const version4 = signatures(4)
export const version2 = signatures(2)
