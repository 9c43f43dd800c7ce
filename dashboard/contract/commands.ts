// Commands that the page has the server run: the words behind `sepiola`, and what they printed.

export interface CommandRequest {
  readonly words: readonly string[]
  /** Standard input, for a command that names the file `-`. */
  readonly input?: string
}

export interface CommandOutcome {
  /** The exit code. */
  readonly code: number
  readonly out: string
  readonly err: string
}

/** A word as a POSIX shell must be given it. */
export function shellWord(text: string): string {
  if (/^[\w./+@:,-][\w./+@:,=-]*$/.test(text)) return text
  // In a name of RADOS, a lone surrogate stands for a byte that is not UTF-8.
  const byte = (unit: string): string => `'$'\\x${(unit.charCodeAt(0) & 0xff).toString(16)}''`
  return `'${text.replaceAll("'", "'\\''").replace(/[\udc80-\udcff]/gu, byte)}'`
}

export const shellLine = (words: readonly string[]): string => words.map(shellWord).join(' ')
