// Generates docs/options.md from the table of options. With --check, fails when it is stale.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type OptionSpec, optionSpecs } from '../src/base/options.ts'

const page = join(import.meta.dirname, '..', 'docs', 'options.md')

/** Sections, by how the names in them begin; the last takes the rest. */
const sections: readonly (readonly [title: string, prefix: string])[] = [
  ['OSDs', 'osd_'],
  ['Monitors', 'mon_'],
  ['Metadata servers', 'mds_'],
  ['S3 gateways', 'rgw_'],
  ['Everybody', ''],
]

const units: readonly (readonly [suffix: string, steps: readonly (readonly [size: number, unit: string])[]])[] = [
  [
    '_ms',
    [
      [86_400_000, 'days'],
      [3_600_000, 'h'],
      [60_000, 'min'],
      [1000, 's'],
    ],
  ],
  [
    '_bytes',
    [
      [1 << 30, 'GiB'],
      [1 << 20, 'MiB'],
      [1 << 10, 'KiB'],
    ],
  ],
]
/** Times and sizes also in the largest unit that gives a whole number: "86400000 (1 days)" is what one types, and what one reads. */
function readable(name: string, value: number | string | boolean): string {
  const steps = units.find(([suffix]) => name.endsWith(suffix))?.[1] ?? []
  const step = typeof value === 'number' && value > 0 ? steps.find(([size]) => value % size === 0) : undefined
  if (value === '') return ''
  return step ? `${value} (${Number(value) / step[0]} ${step[1]})`.replace('(1 days)', '(1 day)') : String(value)
}
const bounds = ({ type, min, max }: OptionSpec): string => (type === 'number' ? `${min ?? ''} to ${max ?? ''}` : type)

const row = ([name, spec]: readonly [string, OptionSpec]): string =>
  `| \`${name}\` | ${readable(name, spec.default)} | ${bounds(spec)} | ${spec.takesEffect === 'on restart' ? 'yes' : ''} | ${spec.description.replaceAll('|', '\\|')} |`

const left = new Map<string, OptionSpec>(Object.entries(optionSpecs))
const tables = sections.flatMap(([title, prefix]) => {
  const own = [...left].filter(([name]) => name.startsWith(prefix))
  for (const [name] of own) left.delete(name)
  if (own.length === 0) return []
  return ['', `## ${title}`, '', '| option | default | takes | restart | |', '|---|---|---|---|---|', ...own.map(row)]
})

const text = `${[
  '<!-- Made by scripts/gen-options.ts from src/base/options.ts. Do not edit. -->',
  '# Options',
  '',
  "Names are Ceph's where Ceph has the option; a time or a size ends with its unit. Counts and sizes are whole numbers. Where `restart` says yes, daemons follow a change when they start again.",
  '',
  '| where | how |',
  '|---|---|',
  '| a new cluster, or one that is started again | `sepiola up --option osd_max_backfills=2` |',
  '| the same in a program | `Cluster.start({ options: { osd_max_backfills: 2 } })` |',
  '| a cluster that runs | `sepiola config set osd osd_max_backfills 2`, for `global`, a kind of daemon, or `osd.0` alone |',
  '| one daemon, until it ends | `sepiola tell osd.0 config set osd_max_backfills 2` |',
  '',
  'The last of these that names an option counts, and taking it back uncovers the one above. `sepiola config show osd.0` tells what a daemon goes by.',
  ...tables,
].join('\n')}\n`

if (!process.argv.includes('--check')) writeFileSync(page, text)
else if (text !== readFileSync(page, 'utf8')) throw new Error('docs/options.md is stale: run npm run gen')
