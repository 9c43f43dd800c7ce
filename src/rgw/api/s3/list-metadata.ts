// MinIO's extension `metadata=true` of object listings, with which `mc find` and `mc mirror` read the metadata and tags of each object.
import { forEachLimit } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import { actionFor } from '../../service/calls/actions.ts'
import { isAllowed } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { standard } from '../../service/objects/metadata.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'

const AT_A_TIME = 16
/** The memory for the metadata and tags of one object, as a record and as text. */
const OBJECT_BYTES = 16 << 10

function userMetadata({ metadata }: Head): XmlNode {
  const known = Object.entries(standard).map(([header, field]) => [header, metadata?.[field] || undefined])
  // A header name can contain characters that the name of an XML element cannot.
  const user = (metadata?.user ?? []).filter(({ name }) => /^[\w.-]+$/.test(name ?? ''))
  const spelled = (name: string): string => `x-amz-meta-${name}`.replace(/(?:^|-)[a-z]/g, (start) => start.toUpperCase())
  return Object.fromEntries([...known, ...user.map(({ name, value }) => [spelled(name ?? ''), value ?? ''])])
}
const userTags = ({ metadata }: Head): string | undefined =>
  new URLSearchParams((metadata?.tags ?? []).map(({ name, value }): [string, string] => [name ?? '', value ?? ''])).toString() || undefined

/** Returns the additional elements for each listed object. They contain only what the requester could read from the object itself. */
export async function listedMetadata(
  call: S3Call,
  bucket: Bucket,
  listed: readonly { readonly key: string; readonly id?: string | undefined }[],
): Promise<XmlNode[]> {
  const nodes: XmlNode[] = []
  if (call.query.get('metadata') !== 'true') return nodes
  await call.memory.reserve(listed.length * OBJECT_BYTES)
  await forEachLimit(listed.entries(), AT_A_TIME, async ([n, { key, id: versionId }]) => {
    try {
      const { head } = await call.store.objects.open(bucket, key, undefined, call.signal, versionId)
      const may = (action: string): boolean => isAllowed(call, bucket, { action: actionFor(action, versionId), key, versionId }, head)
      // The metadata of an object with a customer-provided key is revealed only with that key.
      const isReadable = may('s3:GetObject') && head.crypt?.mode !== 'SSE-C'
      nodes[n] = {
        UserMetadata: isReadable ? userMetadata(head) : undefined,
        UserTags: may('s3:GetObjectTagging') ? userTags(head) : undefined,
      }
    } catch (error) {
      // The object has been deleted since it was listed, or the version is a delete marker.
      if (!(error instanceof S3Error && ['NoSuchKey', 'NoSuchVersion', 'MethodNotAllowed'].includes(error.code))) throw error
    }
  })
  return nodes
}
