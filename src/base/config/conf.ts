// The parser for ceph.conf syntax. It returns options by section, with names normalised to underscores. Comments begin with # or ;.
export function parseConf(text: string): Map<string, Map<string, string>> {
  const sections = new Map<string, Map<string, string>>()
  let section = new Map<string, string>()
  for (const line of text.replace(/^\uFEFF/, '').split(/\r\n?|\n/)) {
    const header = /^\s*\[([^\]]+)\]/.exec(line)
    const option = /^\s*([^#;=\s][^=]*)=([^#;]*)/.exec(line)?.map((part) => part.trim())
    if (header) {
      const name = (header[1] as string).trim()
      section = sections.get(name) ?? new Map()
      sections.set(name, section)
    } else if (option) section.set((option[1] as string).replaceAll(/[\s-]+/g, '_'), (option[2] as string).replace(/^"(.*)"$/, '$1'))
  }
  return sections
}
