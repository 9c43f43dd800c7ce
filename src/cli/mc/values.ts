// Sizes and tags, as `mc` reads and prints them.

/** As in MinIO's client, 1G and 1GB are decimal, and 1Gi and 1GiB are binary. @throws Error. */
export function parseSize(text: string): number {
  const [, digits, unit = ' ', binary] = /^(\d+(?:\.\d+)?) ?(?:([kmgtp])(i)?)?b?$/.exec(text.toLowerCase()) ?? []
  const bytes = Math.round(Number(digits) * (binary ? 1024 : 1000) ** ' kmgtp'.indexOf(unit))
  if (!Number.isSafeInteger(bytes)) throw new Error(`invalid size '${text}': expected a size below 8PiB, such as 500MB or 10GiB`)
  return bytes
}

export function sizeText(bytes: number, separator = ''): string {
  const power = Math.min(4, Math.floor(Math.log2(bytes || 1) / 10))
  const value = bytes / 1024 ** power
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)}${separator}${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`
}

/** Parses KEY=VALUE&KEY=VALUE. */
export const parseTags = (text: string): { Key: string; Value: string }[] =>
  [...new URLSearchParams(text)].map(([Key, Value]) => ({ Key, Value }))
