// The xattrs and the omap of a RADOS object in a backup. A few are kept in the object's record, and more are stored as chunks ("pages").
import { pb } from '../../../proto/mod.ts'
import { compareUtf8, crc32c, EMPTY_BYTES, nameBytes } from '../../base/mod.ts'
import type { OmapPage } from '../../librados/mod.ts'
import type { CaptureContext, ChunkId, ChunkReader } from '../section.ts'

const INLINE_BYTES_MAX = 4096
/** With one more value of the largest size, a page still fits into a chunk. */
const PAGE_BYTES = 1 << 20
/** A page ends after one in this many keys, chosen by their hash, so that a new key changes only one page. */
const PAGE_KEYS = 512
const PAGE_KEYS_MAX = 8 * PAGE_KEYS

export type Entry = readonly [key: string, value: Uint8Array]
export interface Attributes {
  readonly xattrs: readonly Entry[]
  readonly omapHeader: Uint8Array
  readonly omap: readonly Entry[]
}

export interface AttributeSource {
  readonly xattrs: ReadonlyMap<string, Uint8Array>
  readonly omapHeader?: Uint8Array
  readonly omap?: { readonly first: OmapPage; next(after: string): Promise<OmapPage> }
}

async function* entriesOf({ xattrs, omap }: AttributeSource): AsyncGenerator<readonly ['xattrs' | 'omap', ...Entry]> {
  for (const [key, value] of [...xattrs].sort(([a], [b]) => compareUtf8(a, b))) yield ['xattrs', key, value]
  for (let page = omap?.first; omap && page; ) {
    for (const [key, value] of page.entries) yield ['omap', key, value]
    const last = page.entries.at(-1)
    page = page.more && last ? await omap.next(last[0]) : undefined
  }
}

export async function captureAttributes(
  context: CaptureContext,
  source: AttributeSource,
): Promise<{ attributes: pb.BackupAttributes.$Properties | undefined; pages: ChunkId[] }> {
  const empty = (omapHeader: Uint8Array) => ({ omapHeader, xattrs: [] as pb.KeyValue.$Properties[], omap: [] as pb.KeyValue.$Properties[] })
  const pages: ChunkId[] = []
  let page = empty(source.omapHeader ?? EMPTY_BYTES)
  let bytes = page.omapHeader.length
  const flush = async (): Promise<void> => {
    context.countRead(bytes)
    pages.push(await context.put(pb.BackupAttributes.encode(page)))
    page = empty(EMPTY_BYTES)
    bytes = 0
  }
  if (bytes >= PAGE_BYTES) await flush()
  for await (const [list, key, value] of entriesOf(source)) {
    page[list].push({ key, value })
    bytes += key.length + value.length + 4
    const isBoundary = bytes > INLINE_BYTES_MAX && crc32c(nameBytes(key)) % PAGE_KEYS === 0
    if (isBoundary || bytes >= PAGE_BYTES || page[list].length >= (list === 'omap' ? PAGE_KEYS_MAX : PAGE_KEYS)) await flush()
  }
  if (pages.length === 0 && bytes <= INLINE_BYTES_MAX) {
    context.countRead(bytes)
    return { attributes: page, pages }
  }
  if (bytes > 0) await flush()
  return { attributes: undefined, pages }
}

export async function* readAttributes(
  reader: ChunkReader,
  object: pb.BackupRadosObject,
  chunks: readonly ChunkId[],
): AsyncGenerator<Attributes> {
  const entries = (pairs: readonly pb.KeyValue.$Properties[] | null | undefined): Entry[] =>
    (pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES])
  const plain = ({ xattrs, omapHeader, omap }: pb.BackupAttributes.$Properties): Attributes => ({
    xattrs: entries(xattrs),
    omapHeader: omapHeader ?? EMPTY_BYTES,
    omap: entries(omap),
  })
  if (object.attributes) yield plain(object.attributes)
  for (const id of chunks.slice(0, object.pages)) yield plain(pb.BackupAttributes.decode(await reader.get(id)))
}
