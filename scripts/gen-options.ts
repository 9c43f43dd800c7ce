// Generates docs/reference/options.md from the table of options. With --check, fails when it is stale.
import { cephTwins } from '../src/base/config/ceph-twins.ts'
import { type OptionSpec, optionSpecs } from '../src/base/config/options.ts'
import { writePage } from './generated-pages.ts'

/** The sections of the page, each with the prefix of its options. The last section takes the remaining options. */
const sections: readonly (readonly [title: string, prefix: string])[] = [
  ['OSDs', 'osd_'],
  ['Monitors', 'mon_'],
  ['Metadata servers', 'mds_'],
  ['S3 gateways', 'rgw_'],
  ['All daemons and clients', ''],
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
/** Shows a duration or size as it is typed and in the largest unit that gives an integer, such as "86400000 (1 day)". */
function readable(name: string, value: number | string | boolean): string {
  const steps = units.find(([suffix]) => name.endsWith(suffix))?.[1] ?? []
  const step = typeof value === 'number' && value > 0 ? steps.find(([size]) => value % size === 0) : undefined
  if (value === '') return ''
  return step ? `${value} (${Number(value) / step[0]} ${step[1]})`.replace('(1 days)', '(1 day)') : String(value)
}
const bounds = ({ type, min, max }: OptionSpec): string =>
  type !== 'number' ? type : max === undefined ? `${min} or more` : `${min} to ${max}`

const row = ([name, spec]: readonly [string, OptionSpec]): string =>
  `| \`${name}\` | ${readable(name, spec.default)} | ${bounds(spec)} | ${spec.isReadAtStart ? 'with `--option`' : spec.takesEffect === 'on restart' ? 'yes' : ''} | ${spec.description.replaceAll('|', '\\|')} |`

const left = new Map<string, OptionSpec>(Object.entries(optionSpecs))
const tables = sections.flatMap(([title, prefix]) => {
  const own = [...left].filter(([name]) => name.startsWith(prefix))
  for (const [name] of own) left.delete(name)
  if (own.length === 0) return []
  return ['', `## ${title}`, '', '| Option | Default | Values | Needs restart | Description |', '|---|---|---|---|---|', ...own.map(row)]
})

const UNITS_OF_TYPES: Readonly<Record<string, string>> = { size: 'bytes, or a size such as 64M', secs: 'seconds, or a duration such as 5m' }
const twinRows = Object.entries(cephTwins)
  .filter(([name, { own }]) => name !== own)
  .map(([name, { own, type, unit }]) => {
    const shown = unit === 'MiB' ? unit : (UNITS_OF_TYPES[type] ?? (unit ? `${type === 'int' ? 'whole ' : ''}${unit}` : ''))
    return `| \`${name}\` | ${shown} | \`${own}\` |`
  })
const cephSection = [
  '',
  "## Ceph's options",
  '',
  "An option of Ceph that has an equivalent sets that equivalent, so a script written for Ceph has its effect. `config get`, `config show` and `config rm` take either name, and `config dump` shows the name that was set last. The defaults and bounds are Sepiola's.",
  '',
  "| Ceph's name | Ceph's unit | Sepiola's option |",
  '|---|---|---|',
  ...twinRows,
  '',
  "- Ceph's timeouts are longer than Sepiola's. With Ceph's `osd_heartbeat_grace` of 20, I/O waits for 20 seconds when an OSD stops responding.",
  "- Some options limit each other, as a heartbeat interval and its grace do. `config set` and `tell` warn while such a limit is broken. A start refuses an interval under Ceph's name that is not below its grace.",
  '- `target_max_misplaced_ratio` and the options of the balancer also take effect in the section `mgr`.',
  "- The value 0 of `osd_recovery_max_active` and `mds_log_segment_size` selects Sepiola's default.",
  "- In the central configuration, the two `rados_` timeouts reach Ceph's clients. Sepiola's clients take them from `Rados.connect` or a ceph.conf.",
  '',
  "`config set` also accepts the other options of Ceph 16 and 20. It checks their values, stores them, and passes them to Ceph's clients. Sepiola's daemons do not act on them, and `config set` prints a warning. Any other name is refused unless you pass `--force`. `--option` and `tell` refuse an option without an equivalent, and `config assimilate-conf` prints it instead of importing it.",
]

writePage('docs/reference/options.md', 'scripts/gen-options.ts from the table of options', [
  '# Options',
  '',
  "Options have Ceph's names where Ceph has the same option. The name of a duration or a size usually ends with its unit. Counts and sizes are integers. A change applies immediately, unless the table marks it as needing a restart of the daemon. Options that are marked with `--option` are read before a daemon reaches the monitors, so `config set` does not change them.",
  '',
  '| Scope | How to set an option |',
  '|---|---|',
  '| A cluster that you create or restart | `sepiola up --option osd_max_backfills=2` |',
  '| A cluster that a program starts | `Cluster.start({ options: { osd_max_backfills: 2 } })` |',
  '| A running cluster | `sepiola config set osd osd_max_backfills 2` (the target is `global`, a daemon type, or a daemon such as `osd.0`) |',
  '| One daemon, until it exits | `sepiola tell osd.0 config set osd_max_backfills 2` |',
  '',
  'Later rows override earlier rows: `config set` overrides `--option`, for example. If you remove the override, the earlier value applies again. `sepiola config show osd.0` prints the values that a daemon uses. The log level is not an option: set the environment variable [SEPIOLA_LOG_LEVEL](diagnostics.md#enable-debug-messages).',
  '',
  "Each of these ways also takes [Ceph's names and units](#cephs-options), such as `config set mon mon_osd_down_out_interval 30`.",
  '',
  'The [glossary](glossary.md) explains terms such as PG (placement group), scrub, backfill, omap and MDS.',
  ...tables,
  ...cephSection,
])
