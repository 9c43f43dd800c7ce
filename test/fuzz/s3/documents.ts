// XML documents. An accepted document is also read back and put to use, because a stored value can fail later requests.
import type { Target } from '../engine/target.ts'
import { mutateXml } from '../mutate/xml.ts'
import { documentSamples } from './document-samples.ts'
import { CONTENT, startGateway } from './gateway.ts'
import { type Request, request } from './request.ts'

const words = [...new Set(documentSamples.flatMap(({ body }) => String(body).match(/[^<>]+(?=<\/)/g) ?? []))]
const origin = { origin: 'http://page.example' }
const visit = (path: string): Request => request(`GET ${path}`, { host: 'BUCKET.s3-website.localhost' })

export const target: Target<Request> = async (harness) => {
  const gateway = await startGateway(harness)
  const { s3, must } = gateway
  await must(
    gateway.call('sns', [
      ['Action', 'CreateTopic'],
      ['Name', 'topic'],
      ['Attributes.entry.1.key', 'push-endpoint'],
      ['Attributes.entry.1.value', 'MOCKURL/events'],
    ]),
  )
  return {
    ...gateway,
    generate(draw) {
      const sample = draw.pick(documentSamples)
      return { ...sample, body: mutateXml(draw, String(sample.body), { words, max: draw.pick([16_000, 16_000, 1 << 20]) }) }
    },
    async send(input) {
      const setting = input.query[0]?.[0] ?? ''
      await gateway.newBucket({ isLocked: /^(object-lock|retention|legal-hold|delete)$/.test(setting), hasUpload: setting === 'uploadId' })
      if (setting === 'restore') await must(s3(request('PUT /BUCKET/archived', { 'x-amz-storage-class': 'GLACIER' }, CONTENT)))
      if (!(await s3(input)).ok) return false
      await s3({ ...input, method: 'GET', body: '', query: input.method === 'PUT' ? input.query : [] })
      await s3(request('PUT /BUCKET/key', origin, CONTENT))
      await s3(request('GET /BUCKET/key', origin))
      const unsigned = {
        cors: [
          request('OPTIONS /BUCKET/key', { ...origin, 'access-control-request-method': 'PUT', 'access-control-request-headers': 'x-a' }),
        ],
        website: [visit('/'), visit('/old/key')],
      }[setting]
      for (const one of unsigned ?? []) await gateway.send(gateway.fill(one))
      return true
    },
  }
}
