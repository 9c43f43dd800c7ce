// Generates docs/reference/ceph-differences.md from the tables of deliberate differences and the neutral keys.
import { NEUTRAL_KEYS } from '../src/mon/ceph/commands/shapes/neutral.ts'
import { OTHER_DIFFERENCES } from '../test/ceph-differential/classes/differences.ts'
import { GENERATORS } from '../test/ceph-differential/classes/generators/mod.ts'
import { DIFFERENCES } from '../test/ceph-shapes/differences.ts'
import { writePage } from './generated-pages.ts'

const quoted = (words: readonly string[]): string => words.map((word) => `\`${word.trim()}\``).join(', ')
const KINDS = { 'no ': 'Absent', 'type of ': 'Another type', 'code of ': 'Another return code' }
const WHOLE: Readonly<Record<string, string>> = {
  'not in Ceph': 'Not in Ceph',
  'no output': 'No output',
  'type of the output': 'Another kind of output',
}

function describe(findings: readonly string[]): string {
  const parts = Object.entries(KINDS).flatMap(([start, title]) => {
    const words = findings.filter((text) => !WHOLE[text] && text.startsWith(start)).map((text) => text.slice(start.length))
    return words.length === 0 ? [] : `${title}: ${quoted(words)}`
  })
  return [...findings.flatMap((text) => WHOLE[text] ?? []), ...parts].join('. ')
}

const row = (commands: string, release: number | undefined, difference: string, reason: string): string =>
  `| ${commands} | ${release ?? '16, 20'} | ${difference} | ${reason} |`

const classRows = [
  ...OTHER_DIFFERENCES.map(({ subject, difference, reason }) => row(subject, undefined, difference, reason)),
  ...GENERATORS.flatMap(({ cls, differences }) =>
    differences.map(({ methods, release, difference, reason }) =>
      row(quoted(methods.length === 0 ? [cls] : methods.map((method) => `${cls}.${method}`)), release, difference, reason),
    ),
  ),
]

writePage(
  'docs/reference/ceph-differences.md',
  'scripts/gen-ceph-differences.ts from test/ceph-shapes/differences.ts and test/ceph-differential/classes',
  [
    "# Differences from Ceph's commands and classes",
    '',
    "A client of Ceph gets the same return codes, JSON keys and JSON types from Sepiola's monitor and manager commands as from Ceph 16.2.15 and 20.2.4, except as listed below. A test sends every command that Sepiola describes, with valid and invalid arguments, and fails on any other difference. It does not compare messages, plain text or values. Sepiola may print additional keys.",
    '',
    "The `sepiola` program, the Node API and gRPC keep Sepiola's own structures and return codes where these conflict with Ceph's.",
    '',
    '## Commands',
    '',
    'A neutral key is present for the sake of programs with fixed structures. Its value is always the same, such as 0 or an empty string, and is not a measurement.',
    '',
    '| Commands | Ceph | Difference | Reason |',
    '|---|---|---|---|',
    row(
      "Ceph's other commands",
      undefined,
      'Fail with EOPNOTSUPP or EINVAL. The manager answers EINVAL and `No handler found`, by which drivers detect a missing feature',
      'Sepiola lacks the feature. For most, the message names an alternative',
    ),
    ...DIFFERENCES.map(({ commands, release, findings, reason }) => row(quoted(commands), release, describe(findings), reason)),
    ...NEUTRAL_KEYS.map(({ places, values, reason }) =>
      row(quoted(Object.keys(places)), undefined, `Neutral: ${quoted(Object.keys(values))}`, reason),
    ),
    '',
    '## Object classes',
    '',
    "A client of Ceph gets the same results, outputs and effects from the methods of Sepiola's object classes as from Ceph's, except as listed below. A test in `test/ceph-differential/classes` sends generated operations with several calls to both.",
    '',
    '| Class or methods | Ceph | Difference | Reason |',
    '|---|---|---|---|',
    ...new Set(classRows),
    '',
    '## Run the comparison of commands',
    '',
    "`npm run test:long` compares Sepiola with recorded results. To compare it with a running Ceph, install Ceph's daemons and `python3-rados`, put the programs of Ceph 16 or 20 first on `PATH`, and run a command below in a clone of the repository. It starts a small Ceph on loopback in a temporary folder.",
    '',
    '| Command | Effect |',
    '|---|---|',
    '| `npm run tool -- ceph-shapes` | Sends each step of `test/ceph-shapes/steps.ts` to both systems through the same librados, and prints the differences that are not listed |',
    "| `npm run tool -- ceph-shapes --record` | Also stores Ceph's results in `test/corpus/mon/shapes`, and updates the table of Ceph's options |",
    "| `npm run tool -- ceph-shapes --record-sepiola` | Stores the shapes that Sepiola's own clients get, which later versions must keep. Run it when you make a release |",
  ],
)
