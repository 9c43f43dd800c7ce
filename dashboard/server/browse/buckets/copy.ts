// Copies or moves one object inside the gateway, with its metadata, tags, storage class and encryption.
//
// Each step is conditional: the copy on the source's ETag and on a free target, and the deletion on the source being what was copied.

import { rethrowUnless, unless } from '../../../../src/base/mod.ts'
import { type HeaderValues, inheritedHeaders, pathOf, repeatedHeaders } from '../../../../src/s3/client/mod.ts'
import { canonicalQuery } from '../../../../src/s3/signature.ts'
import { partBytesFor } from '../../../contract/browse.ts'
import { HttpError, hasStatus } from '../../http/route.ts'
import type { S3Target } from '../../s3/gateways.ts'
import { S3Refusal } from '../../s3/gateways.ts'
import { WRITE_MS } from '../../timeouts.ts'
import { headOf, statOf, tagsOf } from './keys.ts'
import { conditionOf, type Part, putInParts, type Senders } from './multipart.ts'

const SLOWEST_BYTES_PER_MS = 1000

export interface Transfer {
  readonly source: S3Target
  readonly target: S3Target
  readonly mayReplace: boolean
  readonly isMove: boolean
  onCopied(bytes: number): void
}

const waitFor = (bytes: number): number => WRITE_MS + Math.ceil(bytes / SLOWEST_BYTES_PER_MS)
/** The limit of CopyObject is an option of the gateway. */
const isTooLarge = (error: unknown): boolean => error instanceof S3Refusal && error.s3Code === 'InvalidRequest' && error.namesLimit

const onConflict = (message: string) => (error: unknown) => Promise.reject(hasStatus(412)(error) ? new HttpError(412, message) : error)

async function copy(senders: Senders, { source, target, mayReplace, onCopied }: Transfer, head: HeaderValues): Promise<void> {
  const { size, etag } = statOf(head)
  const from = { 'x-amz-copy-source': pathOf(source), 'x-amz-copy-source-if-match': etag }
  const repeated = repeatedHeaders(head)
  function* parts(): Generator<Part> {
    for (let at = 0; at < size; at += partBytesFor(size)) {
      const length = Math.min(partBytesFor(size), size - at)
      yield { headers: { ...from, 'x-amz-copy-source-range': `bytes=${at}-${at + length - 1}` }, waitMs: waitFor(length) }
      onCopied(length)
    }
  }
  try {
    const headers = { ...from, ...repeated, ...conditionOf(mayReplace) }
    await senders.ask({ method: 'PUT', ...target, headers, waitMs: waitFor(Math.min(size, 2 ** 40)) })
    onCopied(size)
  } catch (error) {
    rethrowUnless(error, isTooLarge)
    const tagging = canonicalQuery(await tagsOf(senders.ask, source))
    const headers = { ...inheritedHeaders(head), ...repeated, ...(tagging && { 'x-amz-tagging': tagging }) }
    await putInParts(senders, { target, headers, mayReplace }, parts())
  }
}

/** @returns 'skipped' if the target exists and may not be replaced. */
export async function transferKey(senders: Senders, transfer: Transfer): Promise<'done' | 'skipped'> {
  const { ask } = senders
  const { source, target, mayReplace, isMove } = transfer
  const head = await headOf(ask, source)
  const { size, etag } = statOf(head)
  // This lookup only saves a futile copy. If the user may not read the target, the copy's own condition protects it.
  const isTaken = !mayReplace && (await unless(ask({ method: 'HEAD', ...target }), hasStatus(404), hasStatus(403)))
  const isPlaceholder = size === 0 && source.key?.endsWith('/')
  if (isTaken && !isPlaceholder) return 'skipped'
  if (!isTaken) await copy(senders, transfer, head).catch(onConflict('not copied: the target exists, or the source has changed'))
  if (!isMove) return 'done'
  const headers = { 'if-match': etag, 'x-amz-if-match-last-modified-time': head['last-modified'] ?? '' }
  await ask({ method: 'DELETE', ...source, headers })
    .catch(onConflict('it has changed since'))
    .catch((error) => {
      throw error instanceof HttpError ? new HttpError(error.status, `copied, but cannot delete the source: ${error.message}`) : error
    })
  return 'done'
}
