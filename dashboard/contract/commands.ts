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
export const shellWord = (text: string): string => (/^[\w./+@:,-][\w./+@:,=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`)

export const shellLine = (words: readonly string[]): string => words.map(shellWord).join(' ')
