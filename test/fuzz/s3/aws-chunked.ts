// The aws-chunked encoding, with and without chunk signatures and trailers. Mutated chunks are signed correctly.
import { hash } from 'node:crypto'
import { cutAt, exchange } from '../engine/exchange.ts'
import type { Target } from '../engine/target.ts'
import { mutateText } from '../mutate/text.ts'
import { answerOf, startGateway } from './gateway.ts'
import { mutatePairs } from './mutate-request.ts'
import { bytesOf, headerOf, type Pairs, request, Signer } from './request.ts'

interface Input {
  readonly headers: Pairs
  readonly chunks: readonly string[]
  readonly trailer: string
  /** Each SIGNATURE stands for the next signature of the chain. */
  readonly body: string
  readonly cuts: number[]
}

const MODES = ['STREAMING-AWS4-HMAC-SHA256-PAYLOAD', 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER', 'STREAMING-UNSIGNED-PAYLOAD-TRAILER']
const words = [...MODES, '\r\n', ';', 'ffffffff', 'fffffffffffffffff', 'SIGNATURE', 'x-amz-checksum-crc32', 'x-amz-checksum-crc64nvme']

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  return {
    ...gateway,
    generate(draw) {
      const mode = draw.pick(MODES)
      const [isSigned, hasTrailer] = [!mode.includes('UNSIGNED'), mode.endsWith('TRAILER')]
      const chunks = [...draw.list(0, 3, () => 'x'.repeat(draw.pick([1, 17, 8192, 8192, 70_000]))), '']
      const data = chunks.join('')
      const trailer = `x-amz-checksum-sha256:${hash('sha256', data, 'base64')}`
      const frames = chunks.map((chunk) => `${chunk.length.toString(16)}${isSigned ? ';chunk-signature=SIGNATURE' : ''}\r\n${chunk}`)
      const trailers = hasTrailer ? `${trailer}\r\n${isSigned ? 'x-amz-trailer-signature:SIGNATURE\r\n' : ''}` : ''
      const body = `${frames.join('\r\n')}${trailers}\r\n`
      const headers = Object.entries({
        'x-amz-content-sha256': mode,
        'content-encoding': 'aws-chunked',
        'x-amz-decoded-content-length': `${data.length}`,
        ...(hasTrailer ? { 'x-amz-trailer': 'x-amz-checksum-sha256' } : {}),
      })
      const valid = { headers, chunks, trailer, body, cuts: draw.cuts() }
      if (draw.chance(0.1)) return valid
      if (draw.chance(0.3)) return { ...valid, headers: mutatePairs(draw, headers, [['x-amz-trailer', 'x-amz-checksum-crc32']], { words }) }
      return { ...valid, body: mutateText(draw, body, { words, max: body.length + 100_000 }) }
    },
    async send({ headers, chunks, trailer, body, cuts }) {
      const signer = new Signer()
      const signed = signer.inHeader({ ...gateway.fill(request('PUT /BUCKET/chunked')), headers })
      let [previous, n] = [headerOf(signed, 'authorization')?.slice(-64) ?? '', 0]
      const chained = body.replaceAll('SIGNATURE', () => {
        const chunk = chunks[n++]
        return (previous =
          chunk === undefined
            ? signer.signatureOf('AWS4-HMAC-SHA256-TRAILER', previous, hash('sha256', `${trailer}\n`))
            : signer.signatureOf('AWS4-HMAC-SHA256-PAYLOAD', previous, hash('sha256', ''), hash('sha256', chunk)))
      })
      return answerOf(await exchange(gateway.port, cutAt(bytesOf({ ...signed, body: chained }), cuts), false)).ok
    },
  }
}
