// `sepiola rbd`: the list of its commands, and alternatives for those of Ceph's `rbd` that are not supported. The output matches that of `rbd`.
import { flagRows } from '../common/declaration.ts'
import type { CliIo } from '../common/io.ts'
import { findCommand, type RunnableTool, unknownCommand } from '../common/tool.ts'
import { bench } from './bench.ts'
import { SPEC_FLAGS } from './command.ts'
import { IMAGE_COMMANDS } from './images.ts'
import { POOL_COMMANDS } from './pools.ts'
import { SCHEDULE_COMMANDS } from './purge-schedules.ts'
import { serve } from './serve.ts'
import { SETTING_COMMANDS } from './settings.ts'
import { SNAPSHOT_COMMANDS } from './snapshots.ts'
import { STREAM_COMMANDS } from './streams.ts'
import { TRASH_COMMANDS } from './trash.ts'

const NO_DEVICE = "not supported; export the image over NBD with 'sepiola rbd serve IMAGE', then attach it with 'nbd-client'"
const INSTEAD: Readonly<Record<string, string>> = {
  map: NO_DEVICE,
  unmap: NO_DEVICE,
  showmapped: NO_DEVICE,
  device: NO_DEVICE,
  nbd: NO_DEVICE,
  config: "use 'sepiola config set client OPTION VALUE' to set an option for all clients",
  sparsify: "not supported; use Ceph's own 'rbd sparsify', or 'sepiola rbd copy IMAGE NEW-NAME', which skips zeros",
  'snap limit': "not supported; use Ceph's own 'rbd snap limit', whose limit Sepiola enforces too",
  group: "not supported; use Ceph's own 'rbd group', or 'sepiola rbd snap create IMAGE@SNAP' for a single image",
  journal: "journaling is not supported; use 'sepiola rbd export-diff' to get the changes since a snapshot",
  mirror: "mirroring is not supported; use 'sepiola rbd export-diff' and 'import-diff' to copy changes to another cluster",
  migration: "not supported; use 'sepiola rbd deep cp IMAGE NEW-POOL/IMAGE' to copy an image and its snapshots to another pool",
  encryption: 'not supported; use LUKS inside the image',
  'persistent-cache': 'not supported: clients have no on-disk cache',
  'image-cache': 'not supported: clients have no on-disk cache',
  perf: "not supported; 'sepiola osd pool stats' shows the I/O rates of each pool",
}

/** Returns the number of words that the flags before the command take. */
function leadingWords(argv: readonly string[]): number {
  const names = [`-${SPEC_FLAGS.pool.short}`, ...Object.keys(SPEC_FLAGS).map((name) => `--${name}`)]
  let count = 0
  for (let word = argv[0]; word !== undefined && names.includes(word.split('=', 1)[0] as string); word = argv[count])
    count += word.includes('=') ? 1 : 2
  return count
}

export const rbdTool: RunnableTool = {
  name: 'rbd',
  commands: [
    ...IMAGE_COMMANDS,
    ...SNAPSHOT_COMMANDS,
    ...STREAM_COMMANDS,
    bench,
    ...TRASH_COMMANDS,
    ...SCHEDULE_COMMANDS,
    ...SETTING_COMMANDS,
    ...POOL_COMMANDS,
    serve,
  ],
  instead: INSTEAD,
  notes: [{ title: 'IMAGE is [POOL/[NAMESPACE/]]IMAGE. You can also specify its parts with these options', rows: flagRows(SPEC_FLAGS) }],
  async run(argv, session) {
    const first = leadingWords(argv)
    const found = findCommand(rbdTool, argv.slice(first))
    if (!found) throw unknownCommand(rbdTool, argv.slice(first))
    const args = [...argv.slice(0, first), ...found.args]
    const isPretty = args.includes('--pretty-format') && session.io.format === 'json'
    const io: CliIo = isPretty ? { ...session.io, format: 'json-pretty' } : session.io
    return found.command.run(args, { ...session, io })
  },
}
