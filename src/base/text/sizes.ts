// Parses the sizes that users write.
import { UsageError } from '../errors.ts'

const FACTORS: Readonly<Record<string, number>> = { B: 1, K: 2 ** 10, M: 2 ** 20, G: 2 ** 30, T: 2 ** 40, P: 2 ** 50 }
/**
 * Parses a size such as 10G, 512Mi or 4096B. A bare number is in `unit`.
 * @param round is applied to the bytes. Without it, a size such as 1.2G is refused. @throws UsageError.
 */
export function parseSize(flag: string, text: string, unit: 'B' | 'M', round = (bytes: number): number => bytes): number {
  const found = /^(\d+(?:\.\d+)?)\s*([BKMGTP])?(?:i?B|(?<=[KMGTP])i)?$/i.exec(text)
  const bytes = found ? round(Number(found[1]) * (FACTORS[(found[2] ?? unit).toUpperCase()] as number)) : Number.NaN
  if (bytes > Number.MAX_SAFE_INTEGER) throw new UsageError(`invalid value '${text}' for ${flag}: expected a size of less than 8P`)
  if (!Number.isSafeInteger(bytes)) throw new UsageError(`invalid value '${text}' for ${flag}: expected a size such as 512M, 10G or 4096B`)
  return bytes
}
