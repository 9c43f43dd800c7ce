// Decodes the first bytes of a file for preview, as text in a detected encoding or as a hex dump.
import { analyse } from 'chardet'

/** The encodings that are detected and offered, by their TextDecoder names. */
export const ENCODINGS: readonly string[] = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'gb18030',
  'big5',
  'shift_jis',
  'euc-jp',
  'euc-kr',
  'windows-1250',
  'iso-8859-2',
  'windows-1251',
  'koi8-r',
  'windows-1253',
  'iso-8859-7',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'macintosh',
]
const SAMPLE_BYTES = 8192
/** The minimum chardet confidence, out of 100. A lower value means little more than that the bytes are valid. */
const CONFIDENCE_MIN = 20

/** @param isCut the bytes are truncated, possibly in the middle of a character. */
export const decode = (bytes: Uint8Array, encoding: string, isCut: boolean): string =>
  new TextDecoder(encoding).decode(bytes, { stream: isCut }).replace(/\r\n?/g, '\n')

function utf16Of(bytes: Uint8Array): string | undefined {
  const mark = bytes.subarray(0, 2).join()
  const zeros = (side: number): number => bytes.filter((byte, at) => at % 2 === side && byte === 0).length
  const [even, odd] = [zeros(0), zeros(1)]
  if (mark === '255,254') return 'utf-16le'
  if (mark === '254,255') return 'utf-16be'
  if (Math.abs(even - odd) * 10 <= bytes.length) return undefined
  return odd > even ? 'utf-16le' : 'utf-16be'
}

function* candidates(bytes: Uint8Array): Generator<string> {
  const wide = utf16Of(bytes)
  if (wide) return yield wide
  yield 'utf-8'
  const isHigh = (byte = 0): boolean => byte >= 0x80
  const from = Math.max(0, bytes.findIndex(isHigh) - 256)
  const sample = bytes.subarray(from, from + SAMPLE_BYTES)
  // Accented letters appear singly among ASCII; other scripts appear in runs.
  const hasRuns = sample.filter((byte, at) => isHigh(byte) && isHigh(sample[at + 1])).length * 2 > sample.filter(isHigh).length
  const guesses = analyse(sample)
    .filter(({ confidence }) => confidence >= CONFIDENCE_MIN)
    .map(({ name }) => name.toLowerCase().replace('iso-8859-1', 'windows-1252').replace('iso-8859-9', 'windows-1254'))
  const isLatin = (name: string): boolean => /125[024]|8859-2/.test(name)
  yield* guesses.filter((name) => ENCODINGS.includes(name) && !name.startsWith('utf') && isLatin(name) !== hasRuns)
  if (hasRuns) yield 'gb18030'
  yield 'windows-1252'
}

/** Returns undefined if the bytes are not text. */
export function encodingOf(bytes: Uint8Array, isCut: boolean): string | undefined {
  for (const encoding of candidates(bytes)) {
    try {
      const text = new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: isCut })
      // Allow colour escapes in logs, and the end-of-file mark of DOS files.
      const odd = text.match(/[^\P{Cc}\s]/gu)?.filter((control) => !'\x1b\x1a'.includes(control)) ?? []
      return odd.length * 100 > text.length ? undefined : encoding
    } catch (error) {
      // The bytes are invalid in this encoding, or the browser does not know the encoding.
      if (!['TypeError', 'RangeError'].includes((error as Error).name)) throw error
    }
  }
  return undefined
}

export function hexLines(bytes: Uint8Array): string {
  const width = 8
  return Array.from({ length: Math.ceil(bytes.length / width) }, (_, line) => {
    const row = [...bytes.subarray(line * width, (line + 1) * width)]
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ')
    const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.')
    return `${(line * width).toString(16).padStart(4, '0')}  ${digits.padEnd(3 * width)} ${letters}`
  }).join('\n')
}
