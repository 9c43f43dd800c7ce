// The last check of a response's headers. Text that was stored, perhaps by an older release, or that is echoed from a request must neither fail
// a response nor split it. A header with an impossible name is omitted, and an impossible value is repaired.

const NAME = /^[!#$%&'*+.^_`|~\w-]+$/
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/

export const isHeaderName = (name: string): boolean => NAME.test(name)

/** The value as bytes in Latin-1. Control characters become spaces, and text beyond Latin-1 is sent as UTF-8. */
export function headerValue(value: string | number): string {
  if (typeof value === 'number' || VALUE.test(value)) return String(value)
  const bytes = /[\u0100-\uffff]/.test(value) ? Buffer.from(value, 'utf8').toString('latin1') : value
  return bytes.replace(/[^\t\x20-\x7e\x80-\xff]/g, ' ')
}
