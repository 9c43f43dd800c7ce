// Settings of a bucket: documents that clients have set, kept in its record as they were sent, by name.
import type { Bucket } from './layout.ts'

/** The document set under a name, if any. */
export const settingOf = (bucket: Bucket, name: string): Uint8Array | undefined =>
  bucket.settings.find((setting) => setting.name === name)?.document ?? undefined

/** The bucket with another document under a name; undefined takes it away. */
export function withSetting(bucket: Bucket, name: string, document: Uint8Array | undefined): Bucket {
  const others = bucket.settings.filter((setting) => setting.name !== name)
  return { ...bucket, settings: document ? [...others, { name, document }] : others } as Bucket
}

/** A reader of one setting, which parses it once for each time that a bucket's record is read. */
export function parsedSetting<T>(name: string, parse: (document: Uint8Array) => T): (bucket: Bucket) => T | undefined {
  const parsed = new WeakMap<Uint8Array, T>()
  return (bucket) => {
    const document = settingOf(bucket, name)
    if (document && !parsed.has(document)) parsed.set(document, parse(document))
    return document && parsed.get(document)
  }
}
