// The two arguments of `sepiola migrate`. The scheme of a location selects the kind of data, so further kinds need no new flags.
import { UsageError } from '../base/mod.ts'
import { bucketInHost } from '../s3/client/mod.ts'

interface Selection {
  /** Undefined for all buckets. */
  readonly bucket: string | undefined
  readonly prefix: string
}
/** Buckets of this cluster, or of a remote S3 server. */
export type Location = Selection & ({ readonly kind: 'cluster' } | { readonly kind: 'server'; readonly url: string })

const FORMS = 'http[s]://HOST[:PORT][/BUCKET[/PREFIX]] for an S3 server, or s3://[BUCKET[/PREFIX]] for this cluster'

function selectionOf(path: string): Selection {
  const [bucket = '', ...rest] = path.split('/')
  if (bucket === '' && rest.length > 0) throw new UsageError(`missing bucket name before '${path}': expected ${FORMS}`)
  return { bucket: bucket || undefined, prefix: rest.join('/') }
}

/** The path is taken as it is written, without percent-decoding. @throws UsageError. */
function parseLocation(text: string): Location {
  if (text.startsWith('s3://')) return { kind: 'cluster', ...selectionOf(text.slice('s3://'.length)) }
  const [origin] = /^https?:\/\/[^/]*/.exec(text) ?? []
  const url = URL.parse(origin ?? '')
  if (origin && url && !origin.includes('@') && !url.search && !url.hash) {
    const [hosted, path] = [bucketInHost(url), text.slice(origin.length + 1)]
    return { kind: 'server', url: url.origin, ...(hosted ? { bucket: hosted.bucket, prefix: path } : selectionOf(path)) }
  }
  // The message must not repeat a password.
  if (text.includes('@')) throw new UsageError('a location must not contain credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY')
  throw new UsageError(`invalid location '${text}': expected ${FORMS}`)
}

/** @throws UsageError unless data can move between the two. */
export function parseLocations(fromText: string, toText: string): { from: Location; to: Location; url: string } {
  const [from, to] = [parseLocation(fromText), parseLocation(toText)]
  const [server, ...more] = [from, to].filter((location) => location.kind === 'server')
  if (!server || more.length > 0) throw new UsageError(`one location must be an S3 server and the other this cluster: expected ${FORMS}`)
  if (to.prefix !== '') throw new UsageError(`TO cannot have the prefix '${to.prefix}', because keys keep their names`)
  if (to.bucket !== undefined && from.bucket === undefined)
    throw new UsageError(`TO names the bucket '${to.bucket}', so FROM must name one too`)
  return { from, to, url: server.url }
}
