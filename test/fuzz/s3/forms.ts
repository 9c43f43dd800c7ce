// Browser upload forms: their policies, which are signed after mutation, their fields, and their multipart framing.
import { Draw } from '../engine/draw.ts'
import { cutAt, exchange } from '../engine/exchange.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateText, mutateValue } from '../mutate/text.ts'
import { answerOf, startGateway } from './gateway.ts'
import { mutatePairs } from './mutate-request.ts'
import { ADMIN, bytesOf, hmac, type Pairs, request, Signer } from './request.ts'

interface Input {
  readonly version: 2 | 4
  readonly policy: string
  readonly fields: Pairs
  readonly filename: string
  readonly fileBytes: number
  /** What is mutated after signing, and from which seed. */
  readonly mutation?: { readonly of: 'claim' | 'framing' | 'type'; readonly seed: number }
  readonly cuts: number[]
}

const optionalFields = Object.entries({
  acl: 'public-read',
  'Content-Type': 'text/plain',
  'x-amz-meta-a': 'b',
  'x-amz-storage-class': 'STANDARD',
  success_action_status: '201',
  success_action_redirect: 'http://page.example/done?a=b',
  tagging: '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>',
})
const words = [
  'eq',
  'starts-with',
  'content-length-range',
  '$key',
  '$bucket',
  '--boundary',
  '\r\n',
  'filename*=',
  'charset=utf-16le',
  'file',
]

function claimOf(version: 2 | 4, policy: string): Pairs {
  if (version === 2)
    return Object.entries({ AWSAccessKeyId: ADMIN.accessKey, policy, signature: hmac(ADMIN.secretKey, policy, 'sha1').toString('base64') })
  const signer = new Signer()
  const about = { 'x-amz-algorithm': 'AWS4-HMAC-SHA256', 'x-amz-credential': signer.credential, 'x-amz-date': signer.date }
  return Object.entries({ ...about, policy, 'x-amz-signature': signer.sign(policy) })
}

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  return {
    ...gateway,
    generate(draw) {
      const version = draw.pick([2, 4])
      const fields: Pairs = [['key', `form/$\{filename}`], ...optionalFields.filter(() => draw.chance(0.4))]
      const names = [...fields.map(([name]) => name), ...(version === 4 ? ['x-amz-algorithm', 'x-amz-credential', 'x-amz-date'] : [])]
      const conditions = [
        { bucket: 'BUCKET' },
        ['content-length-range', 0, 100_000],
        ...names.map((name) => ['starts-with', `$${name}`, '']),
      ]
      const policy = { expiration: '2099-01-01T00:00:00.000Z', conditions }
      const fileBytes = draw.pick([0, 5, 5, 5, 90_000, 300_000])
      const valid = { version, policy: JSON.stringify(policy), fields, filename: 'a.txt', fileBytes, cuts: draw.cuts() }
      return draw.oneOf<Input>(
        () => ({ ...valid, policy: mutateJson(draw, policy, { words, max: 14_000 }) }),
        () => ({ ...valid, fields: mutatePairs(draw, fields, optionalFields, { words }) }),
        () => ({ ...valid, filename: mutateValue(draw, valid.filename) }),
        () => ({ ...valid, mutation: { of: draw.pick(['claim', 'framing', 'framing', 'type']), seed: draw.below(1e9) } }),
      )
    },
    async send({ version, policy, fields, filename, fileBytes, mutation, cuts }) {
      const draw = await Draw.of(mutation?.seed ?? 0)
      const claim = claimOf(version, Buffer.from(gateway.fillText(policy)).toString('base64'))
      const part = (disposition: string, value: string): string =>
        `--boundary\r\nContent-Disposition: form-data; ${disposition}\r\n\r\n${value}\r\n`
      const all = [...fields, ...(mutation?.of === 'claim' ? mutatePairs(draw, claim, optionalFields) : claim)]
      const file = part(`name="file"; filename="${filename}"`, 'x'.repeat(fileBytes))
      const form = `${all.map(([name, value]) => part(`name="${name}"`, value)).join('')}${file}--boundary--\r\n`
      const type = 'multipart/form-data; boundary=boundary'
      const body = mutation?.of === 'framing' ? mutateText(draw, form, { words, max: 400_000 }) : form
      const upload = request('POST /BUCKET', { 'content-type': mutation?.of === 'type' ? mutateText(draw, type, { words }) : type })
      const { ok } = answerOf(await exchange(gateway.port, cutAt(bytesOf({ ...gateway.fill(upload), body }), cuts), false))
      if (ok) await gateway.s3(request('GET /BUCKET/form/a.txt'))
      return ok
    },
  }
}
