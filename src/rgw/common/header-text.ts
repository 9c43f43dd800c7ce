// Rules for text in HTTP headers. Text that is meant for a header is checked when it arrives, and once more when a response is written, because
// an older release may have stored it. There, a header with an impossible name is omitted and an impossible value is repaired.
import { S3Error } from './errors.ts'

const NAME = /^[!#$%&'*+.^_`|~\w-]+$/
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/

export const isHeaderName = (name: string): boolean => NAME.test(name)

/** Whether text can be sent in an HTTP header and is read the same way by every client. */
export const isHeaderText = (value: string): boolean => !/[^ -~]/.test(value)

/** Validates a header that arrived as a form field or a query parameter. @throws S3Error InvalidArgument if HTTP could not carry it. */
export function checkHeaderText(name: string, value: string): void {
  if (!isHeaderName(name))
    throw new S3Error('InvalidArgument', `${JSON.stringify(name)} is not a valid name for an HTTP header.`, { ArgumentName: name })
  if (/[^\t -~\x80-\uffff]/.test(value))
    throw new S3Error('InvalidArgument', `The value of ${name} must not contain line breaks or control characters.`, { ArgumentName: name })
}

/** The value as bytes in Latin-1. Control characters become spaces, and text beyond Latin-1 is sent as UTF-8. */
export function headerValue(value: string | number): string {
  if (typeof value === 'number' || VALUE.test(value)) return String(value)
  const bytes = /[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'utf8').toString('latin1') : value
  return bytes.replace(/[^\t\x20-\x7e\x80-\xff]/g, ' ')
}
