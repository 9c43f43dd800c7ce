// Quotes the words of commands that are shown to be pasted.

/** A word as a POSIX shell must be given it. */
export function shellWord(text: string): string {
  if (/^[\w./+@:,-][\w./+@:,=-]*$/.test(text)) return text
  // In a name of RADOS, a lone surrogate stands for a byte that is not UTF-8.
  const byte = (unit: string): string => `'$'\\x${(unit.charCodeAt(0) & 0xff).toString(16)}''`
  return `'${text.replaceAll("'", "'\\''").replace(/[\udc80-\udcff]/gu, byte)}'`
}
