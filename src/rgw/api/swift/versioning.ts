// A container's versioning headers. X-Versions-Enabled is S3's bucket versioning, and X-Versions-Location and X-History-Location name an
// archive container (archive.ts). As in Swift, a container uses only one of them at a time.

import type { BucketEdit } from '../../service/buckets/update.ts'
import { withVersioning } from '../../service/buckets/versioning.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { asS3, at, decodePath, encodePath, type Fields, isTrue, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'

export const versioningHeader = /^x-(remove-)?(versions|history)-/

function archiveOf(call: SwiftCall, { swiftArchive, swiftHistory }: Bucket): Pick<Bucket, 'swiftArchive' | 'swiftHistory'> {
  const [versions, history] = ['versions', 'history'].map((mode) => call.headers.get(`x-${mode}-location`))
  if (versions && history) throw new SwiftError(400, 'x-versions-location cannot be used with x-history-location.')
  const named = versions || history
  if (!named) {
    const removes = [...call.headers.keys()].some((name) => versioningHeader.test(name) && name.endsWith('-location'))
    return removes ? { swiftArchive: '', swiftHistory: false } : { swiftArchive, swiftHistory }
  }
  const { container, object } = at(call, decodePath(named))
  if (object !== '' || container === call.container) throw new SwiftError(400, 'The archive must be the name of another container.')
  return { swiftArchive: container, swiftHistory: Boolean(history) }
}

/** The request's change of the container's versioning, if it makes one. @throws SwiftError 400. */
export function* versioningEdits(call: SwiftCall, current: Bucket): Iterable<BucketEdit> {
  const { headers } = call
  const archive = archiveOf(call, current)
  const enabled = headers.has('x-remove-versions-enabled') ? 'false' : headers.get('x-versions-enabled')
  const versioning = enabled === undefined ? current.versioning : isTrue(enabled) ? 'Enabled' : current.versioning && 'Suspended'
  if (versioning === current.versioning && archive.swiftArchive === current.swiftArchive && archive.swiftHistory === current.swiftHistory)
    return
  const apply = (bucket: Bucket): Bucket => {
    if (versioning === 'Enabled' && archive.swiftArchive !== '')
      throw new SwiftError(400, 'A container cannot have both x-versions-enabled and an archive container. Disable one of them.')
    const nowMs = call.store.context.env.clock.now()
    return { ...(versioning === 'Enabled' || versioning === 'Suspended' ? withVersioning(bucket, versioning, nowMs) : bucket), ...archive }
  }
  yield { needs: [asS3(call, 's3:PutBucketVersioning')], apply }
}

export const versioningHeaders = ({ swiftArchive, swiftHistory, versioning }: Bucket): Fields => ({
  [swiftHistory ? 'x-history-location' : 'x-versions-location']: encodePath(swiftArchive) || undefined,
  'x-versions-enabled': versioning === '' ? undefined : versioning === 'Enabled' ? 'True' : 'False',
})
