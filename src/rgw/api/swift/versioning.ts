// A container's versioning headers. X-Versions-Enabled is S3's bucket versioning, and X-Versions-Location and X-History-Location name an
// archive container (archive.ts). As in Swift, a container uses only one of them at a time.

import { permit } from '../../service/calls/authorize.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { asS3, at, decodePath, encodePath, type Fields, isTrue, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'

export const versioningHeader = /^x-(remove-)?(versions|history)-/

type Versioning = Pick<Bucket, 'swiftArchive' | 'swiftHistory' | 'versioning' | 'versionedMs'>

function archiveOf(call: SwiftCall, { swiftArchive, swiftHistory }: Bucket): Pick<Versioning, 'swiftArchive' | 'swiftHistory'> {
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

/** Returns the container's versioning after the request. @throws SwiftError 400, 409; S3Error AccessDenied. */
export function changedVersioning(call: SwiftCall, bucket: Bucket): Versioning {
  const { headers } = call
  const archive = archiveOf(call, bucket)
  const enabled = headers.has('x-remove-versions-enabled') ? 'false' : headers.get('x-versions-enabled')
  const versioning = enabled === undefined ? bucket.versioning : isTrue(enabled) ? 'Enabled' : bucket.versioning && 'Suspended'
  const versionedMs = bucket.versionedMs || (versioning === '' ? 0 : call.store.context.env.clock.now())
  if (versioning !== bucket.versioning || archive.swiftArchive !== bucket.swiftArchive || archive.swiftHistory !== bucket.swiftHistory) {
    permit(asS3(call, 's3:PutBucketVersioning'), bucket)
    if (versioning === 'Enabled' && archive.swiftArchive !== '')
      throw new SwiftError(400, 'A container cannot have both x-versions-enabled and an archive container. Disable one of them.')
    if (versioning === 'Suspended' && hasObjectLock(bucket))
      throw new SwiftError(409, 'Versioning cannot be disabled, because the container uses Object Lock.')
  }
  return { ...archive, versioning, versionedMs }
}

export const versioningHeaders = ({ swiftArchive, swiftHistory, versioning }: Bucket): Fields => ({
  [swiftHistory ? 'x-history-location' : 'x-versions-location']: encodePath(swiftArchive) || undefined,
  'x-versions-enabled': versioning === '' ? undefined : versioning === 'Enabled' ? 'True' : 'False',
})
