// Bucket settings: configuration documents that are stored by name in the bucket record, as the client sent them.
import type { Bucket } from './layout.ts'

/** The document set under a name, if any. */
export const settingOf = (bucket: Bucket, name: string): Uint8Array | undefined =>
  bucket.settings.find((setting) => setting.name === name)?.document ?? undefined

/** Returns the bucket with a setting replaced, or removed if `document` is undefined. */
export function withSetting(bucket: Bucket, name: string, document: Uint8Array | undefined): Bucket {
  const others = bucket.settings.filter((setting) => setting.name !== name)
  return { ...bucket, settings: document ? [...others, { name, document }] : others } as Bucket
}

/** Returns a reader for one setting. It parses the setting once per read of the bucket record. */
export function parsedSetting<T>(name: string, parse: (document: Uint8Array) => T): (bucket: Bucket) => T | undefined {
  const parsed = new WeakMap<Uint8Array, T>()
  return (bucket) => {
    const document = settingOf(bucket, name)
    if (document && !parsed.has(document)) parsed.set(document, parse(document))
    return document && parsed.get(document)
  }
}
