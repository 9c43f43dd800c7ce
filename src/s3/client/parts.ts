// The parts of a multipart upload to a remote server.
import { xmlDocument } from '../xml/mod.ts'
import type { S3Response } from './types.ts'

const PUT_BYTES_MAX = 5 * 2 ** 30
/** With parts of this size, S3's largest object has fewer than 10,000 parts. */
const PART_BYTES = 2 ** 30

/** Returns the sizes of the parts for an object that has none of its own, or undefined if one PUT can carry it. */
export function evenPartSizes(size: number): number[] | undefined {
  if (size <= PUT_BYTES_MAX) return undefined
  return Array.from({ length: Math.ceil(size / PART_BYTES) }, (_, n) => Math.min(PART_BYTES, size - n * PART_BYTES))
}

/** Sends the parts in order. @param put uploads the bytes [from, to). @returns the document that completes the upload. */
export async function sendParts(
  sizes: readonly number[],
  put: (partNumber: string, from: number, to: number) => Promise<S3Response<unknown>>,
): Promise<string> {
  const Part: { PartNumber: number; ETag: string }[] = []
  let at = 0
  for (const size of sizes) {
    const PartNumber = Part.length + 1
    const { headers } = await put(String(PartNumber), at, at + size)
    Part.push({ PartNumber, ETag: headers['etag'] ?? '' })
    at += size
  }
  return xmlDocument('CompleteMultipartUpload', { Part })
}
