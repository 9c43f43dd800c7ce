// Shell quoting for commands that are shown for the user to paste.

/** Quotes a word for a POSIX shell. */
export function shellWord(text: string): string {
  if (/^[\w./+@:,-][\w./+@:,=-]*$/.test(text)) return text
  // In a RADOS name, a lone surrogate represents a byte that is not UTF-8.
  const byte = (unit: string): string => `'$'\\x${(unit.charCodeAt(0) & 0xff).toString(16)}''`
  return `'${text.replaceAll("'", "'\\''").replace(/[\udc80-\udcff]/gu, byte)}'`
}
