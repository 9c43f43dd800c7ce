// Careful reads of a repository's files. A target can answer wrongly, so a single answer proves neither damage nor absence. A file is damaged
// if two reads of the right length fail their check. It is missing if the listing omits it and a read does not find it.
import { absent, contradiction, hasCode, unlessDamaged } from '../errors.ts'
import type { Target } from '../targets/types.ts'

type Reader = Pick<Target, 'location' | 'read'>

/** A listed file, or a range of it. */
export interface Extent {
  readonly path: string
  /** Undefined for the whole file. */
  readonly offset?: number | undefined
  readonly length: number
}

/** Repeats a read-only action once after a contradiction, which a concurrent `prune` can cause too. */
export const settled = <T>(action: () => Promise<T>): Promise<T> =>
  action().catch((error: unknown) => {
    if (!hasCode(error, 'EAGAIN')) throw error
    return action()
  })

/** Reads bytes that the listing has promised. @returns undefined at a bad sector. @throws SepiolaError EAGAIN. */
export function readExtent(target: Reader, { path, offset, length }: Extent): Promise<Uint8Array | undefined> {
  const read = async (): Promise<Uint8Array> => {
    const bytes = await absent(target.read(path, offset === undefined ? undefined : { offset, length }))
    if (!bytes) throw contradiction(target, `${path} was listed, but cannot be found`)
    if (bytes.byteLength !== length)
      throw contradiction(target, `a read of ${path} returned ${bytes.byteLength} bytes instead of ${length}`)
    return bytes
  }
  return unlessDamaged(settled(read))
}

/** @param decode returns undefined for bytes that fail their check. @returns undefined if the bytes are damaged. */
export async function readChecked<T>(target: Reader, extent: Extent, decode: (bytes: Uint8Array) => T | undefined): Promise<T | undefined> {
  const read = () => readExtent(target, extent).then((bytes) => bytes && decode(bytes))
  return (await read()) ?? read()
}

/**
 * Call it for a listed file of which the repository has no record. SeaweedFS still lists a removed file that is older than its bucket's
 * versioning. @returns whether two reads do not find the file.
 */
export async function isRemoved(target: Reader, path: string): Promise<boolean> {
  const isAbsent = () => unlessDamaged(absent(target.read(path, { offset: 0, length: 1 })).then((bytes) => !bytes))
  return (await isAbsent()) === true && (await isAbsent()) === true
}

/**
 * Call it for a file that should exist, but that a listing has omitted, or has shown with a wrong size.
 * @param size the size in the listing. @throws SepiolaError EAGAIN if the file has more than the listing shows.
 */
export async function confirmMissing(target: Reader, path: string, size?: number): Promise<void> {
  const read = absent(target.read(path, { offset: size ?? 0, length: 1 }))
  const agrees = await unlessDamaged(read.then((bytes) => (size === undefined ? !bytes : bytes?.byteLength === 0)))
  if (!agrees) throw contradiction(target, `the listing ${size === undefined ? 'omits' : 'has a wrong size for'} ${path}`)
}
