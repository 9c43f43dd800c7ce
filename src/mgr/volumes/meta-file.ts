// The `.meta` file of a subvolume. It has the INI syntax of Python's configparser: keys are in lower case, a line that is indented continues
// a value, and a percent sign is doubled.
import { SepiolaError } from '../../base/mod.ts'

export class MetaFile {
  readonly #sections = new Map<string, Map<string, string>>()

  /** @throws SepiolaError EINVAL. */
  static parse(text: string): MetaFile {
    const file = new MetaFile()
    let section: Map<string, string> | undefined
    let key: string | undefined
    for (const [index, line] of text.split('\n').entries()) {
      const content = line.trim().replaceAll('%%', '%')
      const delimiter = content.search(/[=:]/)
      if (/^[#;]/.test(content)) continue
      if (section && key !== undefined && (content === '' || /^\s/.test(line))) section.set(key, `${section.get(key)}\n${content}`)
      else if (content.startsWith('[') && content.endsWith(']')) {
        section = file.#section(line.trim().slice(1, -1))
        key = undefined
      } else if (section && delimiter > 0) {
        key = line.trim().slice(0, line.trim().search(/[=:]/)).trim().toLowerCase()
        section.set(key, content.slice(delimiter + 1).trim())
      } else if (content !== '') throw new SepiolaError('EINVAL', `line ${index + 1} is neither a section nor a key in a section`)
    }
    for (const pairs of file.#sections.values()) for (const [name, value] of pairs) pairs.set(name, value.trimEnd())
    return file
  }

  toString(): string {
    const line = ([key, value]: [string, string]): string => `${key} = ${value.replaceAll('%', '%%').replaceAll('\n', '\n\t')}\n`
    return [...this.#sections].map(([name, pairs]) => (pairs.size === 0 ? '' : `[${name}]\n${[...pairs].map(line).join('')}\n`)).join('')
  }

  #section(name: string): Map<string, string> {
    const section = this.#sections.get(name) ?? new Map<string, string>()
    this.#sections.set(name, section)
    return section
  }

  entries(section: string): [key: string, value: string][] {
    return [...(this.#sections.get(section) ?? [])]
  }
  get(section: string, key: string): string | undefined {
    return this.#sections.get(section)?.get(key.toLowerCase())
  }
  /** @throws SepiolaError EINVAL if the syntax cannot hold the key or the value unchanged. */
  set(section: string, key: string, value: string): void {
    if (key === '' || key !== key.trim() || /^[#;[]|[=:\p{Cc}]/u.test(key))
      throw new SepiolaError(
        'EINVAL',
        `invalid key ${JSON.stringify(key)}: it must not be empty, begin with # ; [ or a space, or contain = or :`,
      )
    const lines = value.split('\n')
    if (value !== value.trimEnd() || lines.some((line, n) => line !== line.trim() || (n > 0 && /^[#;]/.test(line))))
      throw new SepiolaError('EINVAL', `invalid value for '${key}': no line may begin or end with a space, and only the first with # or ;`)
    this.#section(section).set(key.toLowerCase(), value)
  }
  /** @returns false if the key did not exist. */
  delete(section: string, key: string): boolean {
    return this.#sections.get(section)?.delete(key.toLowerCase()) ?? false
  }
  deleteSection(section: string): void {
    this.#sections.delete(section)
  }
}
