// Generates access keys, secret keys, passwords and tokens. They have only letters and digits, so that no program takes one for a flag, and
// none needs quoting in a shell, a URL or a configuration file.

interface RandomSource {
  bytes(length: number): Uint8Array
}

const CAPITALS_AND_DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'
const LETTERS_AND_DIGITS = `${CAPITALS_AND_DIGITS}abcdefghijklmnopqrstuvwxyz`

/** Four bytes for each character make the bias of the remainder negligible. */
function draw(random: RandomSource, alphabet: string, length: number): string {
  const bytes = Buffer.from(random.bytes(4 * length))
  return Array.from({ length }, (_, n) => alphabet[bytes.readUInt32LE(4 * n) % alphabet.length]).join('')
}

export const randomAccessKey = (random: RandomSource): string => draw(random, CAPITALS_AND_DIGITS, 20)
/** Each character carries almost 6 bits. The default is the length of an S3 secret key. */
export const randomSecret = (random: RandomSource, length = 40): string => draw(random, LETTERS_AND_DIGITS, length)
