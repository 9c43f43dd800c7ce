// The source of a copy: parses and authorizes it, and checks its preconditions.

import { percentDecode } from '../../../s3/signature.ts'
import { S3Error } from '../../common/errors.ts'
import { strictText } from '../../http/request.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { OpenedObject } from '../../storage/buckets/objects/objects.ts'
import { readAction, sourceBucket } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { logTouch, outcomeOf } from '../calls/log-touch.ts'
import { checkedVersion } from '../calls/version-ids.ts'
import { checkReadable } from './archived.ts'
import { COPY_SOURCE, storedKey } from './encryption.ts'
import { ALL_DATA, type ObjectData, openData } from './object-data.ts'
import { checkCopySource } from './preconditions.ts'

const VERSION_MARK = '?versionId='

export interface CopySource {
  readonly bucket: Bucket
  readonly opened: OpenedObject
  readonly data: ObjectData
  /** The encryption key of the source, if it is encrypted. */
  readonly cryptKey: Uint8Array | undefined
  /** The version that the client named, if any. */
  readonly versionId: string | undefined
}

/**
 * AWS reads a plus sign in the source as a space, whereas Ceph and MinIO read it as itself. If AWS's reading names no object, the copy is
 * repeated with the other reading, and is authorized again.
 */
export async function withEitherPlus<T>(call: S3Call, copy: (call: S3Call) => Promise<T>): Promise<T> {
  try {
    return await copy(call)
  } catch (error) {
    const given = call.headers.get('x-amz-copy-source') ?? ''
    if (!(error instanceof S3Error && ['NoSuchKey', 'NoSuchVersion'].includes(error.code) && given.includes('+'))) throw error
    return copy({ ...call, headers: new Map(call.headers).set('x-amz-copy-source', given.replaceAll('+', '%2B')) })
  }
}

/** @throws S3Error InvalidArgument, NoSuchBucket, NoSuchKey, AccessDenied, PreconditionFailed. */
export async function openSource(call: S3Call): Promise<CopySource> {
  const given = call.headers.get('x-amz-copy-source') ?? ''
  const mark = given.indexOf(VERSION_MARK)
  const [path, version] = mark < 0 ? [given] : [given.slice(0, mark), given.slice(mark + VERSION_MARK.length)]
  const versionId = checkedVersion(
    version?.replace(/%([2-7][0-9a-f])/gi, (_all, code: string) => String.fromCharCode(Number.parseInt(code, 16))),
  )
  const bytes = percentDecode(Buffer.from((path ?? '').replaceAll('+', ' '), 'utf8').toString('latin1'))
  const decoded = ((bytes && strictText(bytes)) ?? '').replace(/^\//, '')
  const slash = decoded.indexOf('/')
  if (slash <= 0 || slash === decoded.length - 1) {
    throw new S3Error('InvalidArgument', 'Copy Source must mention the source bucket and key: sourcebucket/sourcekey', {
      ArgumentName: 'x-amz-copy-source',
      ArgumentValue: given,
    })
  }
  const key = decoded.slice(slash + 1)
  const bucket = await sourceBucket(call, decoded.slice(0, slash), { key, action: readAction(versionId), versionId })
  const touch = { key, versionId, operation: call.query.has('uploadId') ? 'REST.COPY.PART_GET' : 'REST.COPY.OBJECT_GET' }
  try {
    const source = await readSource(call, bucket, key, versionId)
    logTouch(call, bucket, { ...touch, status: 200, objectBytes: source.opened.head.size })
    return source
  } catch (error) {
    logTouch(call, bucket, { ...touch, ...outcomeOf(error) })
    throw error
  }
}

async function readSource(call: S3Call, bucket: Bucket, key: string, versionId: string | undefined): Promise<CopySource> {
  const asked = { key, action: readAction(versionId), versionId }
  const data = await openData(call, bucket, ALL_DATA, asked).catch((error: unknown) => {
    if (!(error instanceof S3Error && error.code === 'MethodNotAllowed')) throw error
    throw new S3Error('InvalidRequest', 'The source of a copy request may not specifically refer to a delete marker by version id.')
  })
  const { opened } = data
  checkCopySource(call.headers, opened.head)
  checkReadable(call, opened.head)
  const cryptKey = await storedKey(call, bucket, opened, COPY_SOURCE)
  return { bucket, opened, data, cryptKey, versionId }
}
