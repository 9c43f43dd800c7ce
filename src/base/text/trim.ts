// Removes a repeated character from an end of a text. A regular expression such as /x+$/ takes quadratic time for this.

export function trimTrailing(text: string, char: string): string {
  let end = text.length
  while (text[end - 1] === char) end--
  return text.slice(0, end)
}
