// Pack files and index files. A pack holds sealed chunks, followed by their directory. An index file repeats the directories of many
// packs, so that opening a repository does not read every pack. Either copy of a directory is sufficient.
import { damaged } from '../errors.ts'
import type { ChunkId } from '../section.ts'
import type { Target, TargetFile } from '../targets/types.ts'
import type { Keys } from './keys.ts'

export const ID_BYTES = 16
/** A directory entry is a chunk's ID and its sealed length. */
export const ENTRY_BYTES = ID_BYTES + 4
const INDEX_HEAD_BYTES = ID_BYTES + 8

export const isRandomName = (name: string): boolean => /^[0-9a-f]{32}$/.test(name)
export const packPath = (name: string): string => `packs/${name}`
export const indexPath = (name: string): string => `index/${name}`

export interface PackDirectory extends TargetFile {
  readonly entries: Buffer
}

export function encodeEntries(chunks: readonly (readonly [id: ChunkId, length: number])[]): Buffer {
  const entries = Buffer.alloc(chunks.length * ENTRY_BYTES)
  for (const [i, [id, length]] of chunks.entries()) {
    entries.write(id, i * ENTRY_BYTES, 'hex')
    entries.writeUInt32LE(length, i * ENTRY_BYTES + ID_BYTES)
  }
  return entries
}

export function encodePack(keys: Keys, name: string, chunks: ReadonlyMap<ChunkId, Uint8Array>): PackDirectory & { bytes: Buffer } {
  const entries = encodeEntries([...chunks].map(([id, sealed]) => [id, sealed.byteLength]))
  const directory = keys.seal(packPath(name), entries)
  const length = Buffer.alloc(4)
  length.writeUInt32LE(directory.byteLength)
  const bytes = Buffer.concat([...chunks.values(), directory, length])
  return { name, size: bytes.byteLength, entries, bytes }
}

/** @throws SepiolaError EBADMSG. */
export async function readPackDirectory(
  read: (offset: number, length: number) => Promise<Uint8Array> | Uint8Array,
  keys: Keys,
  { name, size }: TargetFile,
): Promise<PackDirectory> {
  const tail = Buffer.from(size > 4 ? await read(size - 4, 4) : [])
  const length = tail.byteLength === 4 ? tail.readUInt32LE() : 0
  const entries = length > 0 && length <= size - 4 ? keys.open(packPath(name), await read(size - 4 - length, length)) : undefined
  if (!entries) throw damaged(packPath(name), 'the directory at its end is missing or changed')
  return { name, size, entries }
}

export function encodeIndex(keys: Keys, name: string, packs: readonly PackDirectory[]): Buffer {
  const parts = packs.flatMap(({ name, size, entries }) => {
    const head = Buffer.alloc(INDEX_HEAD_BYTES)
    head.write(name, 'hex')
    head.writeUInt32LE(size, ID_BYTES)
    head.writeUInt32LE(entries.byteLength / ENTRY_BYTES, ID_BYTES + 4)
    return [head, entries]
  })
  return keys.seal(indexPath(name), Buffer.concat(parts))
}

/** @throws SepiolaError EBADMSG, ENOENT. */
export async function readIndex(target: Target, keys: Keys, name: string): Promise<PackDirectory[]> {
  const bytes = keys.open(indexPath(name), await target.read(indexPath(name)))
  if (!bytes) throw damaged(indexPath(name), 'its checksum does not match')
  const packs: PackDirectory[] = []
  for (let at = 0; at < bytes.byteLength; ) {
    const start = at + INDEX_HEAD_BYTES
    const end = start + bytes.readUInt32LE(at + ID_BYTES + 4) * ENTRY_BYTES
    packs.push({
      name: bytes.toString('hex', at, at + ID_BYTES),
      size: bytes.readUInt32LE(at + ID_BYTES),
      entries: bytes.subarray(start, end),
    })
    at = end
  }
  return packs
}
