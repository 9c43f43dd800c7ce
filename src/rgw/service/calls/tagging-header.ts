// The parser for the x-amz-tagging header.

import { rethrowUnless } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'

export interface Tag {
  readonly name: string
  readonly value: string
}

/** @throws S3Error InvalidArgument. */
export function parseTagging(text: string): Tag[] {
  try {
    return text
      .split('&')
      .filter((part) => part !== '')
      .map((part) => {
        const at = part.indexOf('=')
        const decode = (s: string): string => decodeURIComponent(s.replaceAll('+', ' '))
        return at < 0 ? { name: decode(part), value: '' } : { name: decode(part.slice(0, at)), value: decode(part.slice(at + 1)) }
      })
  } catch (error) {
    rethrowUnless(error, 'URIError')
    throw new S3Error(
      'InvalidArgument',
      'The header x-amz-tagging shall be encoded as UTF-8 then URLEncoded URL query parameters without tag name duplicates.',
    )
  }
}
