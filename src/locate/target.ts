// Target: a parsed name to locate. The forms are s3://BUCKET/KEY, rbd:POOL/IMAGE[@SNAP][+OFFSET], cephfs:/PATH[+OFFSET], rados:POOL/OBJECT.
import { UsageError } from '../base/mod.ts'

export type Target =
  | { readonly kind: 's3'; readonly bucket: string; readonly key: string; readonly offset: number | undefined }
  | { readonly kind: 'rbd'; readonly image: string; readonly offset: number | undefined }
  | { readonly kind: 'cephfs'; readonly path: string; readonly offset: number | undefined }
  | { readonly kind: 'rados'; readonly pool: string; readonly oid: string }

const unitBytes: Readonly<Record<string, number>> = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 }

/** Splits a trailing +OFFSET from a name. Returns undefined if there is none. */
export function splitOffset(text: string): { name: string; offset: number } | undefined {
  const m = /^(.+)\+(\d{1,15})([kmgt]?)(?:i?b)?$/is.exec(text)
  if (!m) return undefined
  const offset = Number(m[2]) * (unitBytes[(m[3] as string).toLowerCase()] as number)
  return Number.isSafeInteger(offset) ? { name: m[1] as string, offset } : undefined
}

/** @throws UsageError. */
export function parseTarget(text: string, withOffset = true): Target {
  const m = /^(?:(s3):\/\/|(rbd|cephfs|rados):)(.*)$/s.exec(text)
  const kind = m?.[1] ?? m?.[2]
  const rest = m?.[3] ?? ''
  const bad = (what: string): never => {
    throw new UsageError(`'${text}' ${what}`)
  }
  const split = kind !== 'rados' && withOffset ? splitOffset(rest) : undefined
  const [name, offset] = split ? [split.name, split.offset] : [rest, undefined]
  switch (kind) {
    case 's3': {
      const slash = name.indexOf('/')
      if (slash < 1 || slash === name.length - 1) bad('is not a valid S3 object name: expected s3://BUCKET/KEY')
      return { kind, bucket: name.slice(0, slash), key: name.slice(slash + 1), offset }
    }
    case 'rbd':
      if (name === '') bad('is not a valid image name: expected rbd:POOL/IMAGE')
      return { kind, image: name, offset }
    case 'cephfs':
      if (!name.startsWith('/')) bad('is not a valid file name: expected cephfs:/PATH')
      return { kind, path: name, offset }
    case 'rados': {
      const slash = name.indexOf('/')
      if (slash < 1 || slash === name.length - 1) bad('is not a valid object name: expected rados:POOL/OBJECT')
      return { kind, pool: name.slice(0, slash), oid: name.slice(slash + 1) }
    }
    default:
      return bad('needs a prefix: s3://, cephfs:, rbd: or rados:')
  }
}
