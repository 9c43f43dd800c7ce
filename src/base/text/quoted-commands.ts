// Completes the `sepiola` commands that a message quotes. Daemons write their messages without knowing how the reader reaches the cluster.

/** These commands take their folder as an argument. */
const NAMES_ITS_FOLDER = /^(?:server |salvage |[^'”]*--dir\b)/

/**
 * Inserts flags into each quoted command that names no folder. They come first, so that the end of the command need not be found.
 * @param flagsFor receives the text after the program's name, and returns quoted words.
 */
export function withFlags(message: string, flagsFor: (command: string) => string): string {
  const [start = '', ...quoted] = message.split(/(?<=['“])sepiola /)
  return [start, ...quoted.map((rest) => (NAMES_ITS_FOLDER.test(rest) ? rest : `${flagsFor(rest)} ${rest}`))].join('sepiola ')
}
