// Webhook targets, as MinIO has them. They are settings of the gateway, not stored records, so no API reveals their tokens. Any bucket may
// send its events to a target. Each target has a queue, like a topic.
import { checkOptions, SepiolaError } from '../../../base/mod.ts'

export interface Webhook {
  readonly id: string
  /** An http:// or https:// URL. */
  readonly endpoint: string
  /** A bearer token, or a complete Authorization header such as `Basic ...`. */
  readonly authToken?: string | undefined
  /** @internal Marks a target of the setup file, which the next start replaces. */
  readonly isFromSetup?: boolean | undefined
}

const WEBHOOKS_MAX = 100
const VALUE_MAX = 4096

/** Returns the target ID in an ARN. The region is ignored. */
export const webhookOfArn = (arn: string): string | undefined => /^arn:minio:sqs:[^:]*:([\w.-]{1,64}):webhook$/.exec(arn)?.[1]
/** MinIO's ARNs have an empty region unless one is configured. */
export const webhookArn = (id: string, region: string): string => `arn:minio:sqs:${region === 'us-east-1' ? '' : region}:${id}:webhook`
/** The name of a target's queue. It is not a valid topic name. */
export const webhookQueue = (id: string): string => `.webhook.${id}`

export const authorizationOf = ({ authToken }: Webhook): string | undefined =>
  authToken?.includes(' ') ? authToken : authToken ? `Bearer ${authToken}` : undefined

/** The errors omit the URL and the token, which may be secret. @throws SepiolaError EINVAL. */
export function checkWebhooks(webhooks: readonly Webhook[]): void {
  const invalid = (text: string): SepiolaError => new SepiolaError('EINVAL', text)
  if (webhooks.length > WEBHOOKS_MAX) throw invalid(`cannot use ${webhooks.length} webhook targets: the limit is ${WEBHOOKS_MAX}`)
  for (const [n, webhook] of webhooks.entries()) {
    checkOptions(webhook, { id: 'string', endpoint: 'string', authToken: 'string', isFromSetup: 'boolean' }, 'webhook option')
    const { id = '', endpoint = '', authToken = '' } = webhook ?? {}
    if (webhookOfArn(webhookArn(id, '')) !== id) throw invalid(`invalid webhook ID '${id}': use 1 to 64 letters, digits, '_', '.' and '-'`)
    if (webhooks.findIndex((other) => other.id === id) !== n) throw invalid(`two webhook targets have the ID '${id}': rename one of them`)
    if (endpoint.length > VALUE_MAX || !/^https?:\/\//i.test(endpoint) || !URL.canParse(endpoint))
      throw invalid(`invalid endpoint of webhook '${id}': expected an http:// or https:// URL of at most ${VALUE_MAX} characters`)
    if (authToken.length > VALUE_MAX || !/^[ -~]*$/.test(authToken))
      throw invalid(`invalid auth token of webhook '${id}': expected at most ${VALUE_MAX} printable ASCII characters`)
  }
}
