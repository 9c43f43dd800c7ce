// Compares Sepiola's results with Ceph's, and checks the differences against the table of deliberate ones.
import { DIFFERENCES, type Difference } from './differences.ts'
import { RELEASES, type Release, readRecording } from './recordings.ts'
import { commandSteps, type Results } from './session.ts'
import { differencesOf, endsWith } from './shape.ts'

export interface Finding {
  readonly command: string
  readonly release: Release
  readonly text: string
  /** The step and both return codes, for the message of a failure. */
  readonly detail: string
}

/** Returns the longest of the prefixes that a line begins with. */
export const commandOf = (line: string, prefixes: readonly string[]): string | undefined =>
  prefixes.filter((prefix) => `${line} `.startsWith(`${prefix} `)).sort((a, b) => b.length - a.length)[0]

/** @param prefixes the commands that Sepiola describes. */
export function findingsOf(release: Release, ceph: Results, sepiola: Results, prefixes: readonly string[]): Finding[] {
  const others = RELEASES.filter((other) => other !== release).map(readRecording)
  return commandSteps.flatMap(({ id, line }) => {
    const [expected, actual] = [ceph.get(id), sepiola.get(id)]
    // A command that only some releases have is compared with those.
    const absence = expected === null && others.every((other) => !other.get(id)) ? ['not in Ceph'] : []
    const texts = !expected ? absence : actual ? differencesOf(id, expected, actual) : [`code of ${id}`]
    const detail = `'${id}' returns ${actual?.code ?? 'nothing'}, and in Ceph ${release} ${expected?.code ?? 'nothing'}`
    return texts.map((text) => ({ command: commandOf(line, prefixes) ?? line, release, text, detail }))
  })
}

function matches(listed: string, found: string): boolean {
  const kind = ['no ', 'type of '].find((start) => listed.startsWith(start) && found.startsWith(start))
  return kind === undefined ? listed === found : endsWith(found.slice(kind.length), listed.slice(kind.length))
}
const explains = ({ commands, release, findings }: Difference, finding: Finding): boolean =>
  commands.includes(finding.command) &&
  (release ?? finding.release) === finding.release &&
  findings.some((listed) => matches(listed, finding.text))

/** Returns the findings that the table does not list. */
export const unlisted = (findings: readonly Finding[]): string[] => [
  ...new Set(
    findings
      .filter((finding) => !DIFFERENCES.some((row) => explains(row, finding)))
      .map(({ command, text, detail }) => `${command}: ${text} (${detail})`),
  ),
]

/** Returns the commands and findings of the table that were not observed. @param findings those of all releases. */
export const unobserved = (findings: readonly Finding[]): string[] =>
  DIFFERENCES.flatMap((row) => {
    const own = findings.filter((finding) => explains(row, finding))
    return [
      ...row.commands.filter((command) => !own.some((finding) => finding.command === command)),
      ...row.findings.filter((listed) => !own.some(({ text }) => matches(listed, text))),
    ].map((entry) => `${entry} (${row.reason})`)
  })

/** Counts the commands that Sepiola and a release both have, and those of them in which no step differs. */
export function countAlike(ceph: Results, findings: readonly Finding[], prefixes: readonly string[]): { alike: number; shared: number } {
  const shared = new Set(commandSteps.filter(({ id }) => ceph.get(id)).flatMap(({ line }) => commandOf(line, prefixes) ?? []))
  return { alike: [...shared].filter((prefix) => !findings.some(({ command }) => command === prefix)).length, shared: shared.size }
}
