// Commands that daemons and PGs answer themselves, as they are described to people: by `sepiola tell`, and by an OSD to Ceph's `ceph`.

/** By command: the names of what may follow it, in order ("?" may be left out, "*" takes the rest), and what it does. */
export type CommandDescriptions = Readonly<Record<string, readonly [args: string, does: string]>>

const config: CommandDescriptions = {
  'config show': ['', 'Shows every option with its value.'],
  'config diff': ['', 'Shows the options that are not at their defaults, and who set them.'],
  'config get': ['var', 'Shows one option.'],
  'config set': ['var val', 'Sets an option of this daemon, until it stops.'],
  'config unset': ['var', 'Takes back what config set has set.'],
  injectargs: ['injected_args*', "Sets options of this daemon, until it stops: '--osd-max-backfills 3'."],
}
const perf: CommandDescriptions = { 'perf dump': ['logger? counter?', 'Shows what it has counted.'] }
const common: CommandDescriptions = { help: ['', 'Lists the commands.'], version: ['', 'Shows the version that runs.'] }

export const osdCommandDescriptions: CommandDescriptions = {
  ...common,
  status: ['', 'Shows its map and how many PGs it has.'],
  ...config,
  dump_ops_in_flight: ['', "Shows clients' operations that are not answered yet."],
  ops: ['', 'The same.'],
  dump_blocked_ops: ['', 'Shows those of them that are slow.'],
  dump_historic_ops: ['', 'Shows the last operations, and how long they took.'],
  dump_historic_slow_ops: ['', 'Shows the last slow ones.'],
  'stopwatch start': ['objname nonce?', 'Times the next operation on an object, of any client or of one.'],
  'stopwatch stop': ['', 'Shows the stages of that operation.'],
  ...perf,
  'perf reset': ['var?', 'Counts from nothing again.'],
  bench: ['count? size?', 'Measures how fast its store writes.'],
  injectdataerr: ['pool objname', 'Makes its copy of an object unreadable, until a repair or until it stops.'],
  clear_shards_repaired: ['count?', 'Ends the warning of too many repaired reads.'],
}
export const monCommandDescriptions: CommandDescriptions = {
  ...common,
  mon_status: ['', 'Shows how it sees the others.'],
  quorum_status: ['', 'Shows who is in the quorum.'],
  sessions: ['', 'Lists the clients and daemons that are connected to it.'],
  ...config,
}
export const mdsCommandDescriptions: CommandDescriptions = {
  ...common,
  status: ['', 'Shows its rank and state.'],
  ...perf,
  'session ls': ['', 'Lists the clients.'],
  'session evict': ['id', 'Ends the session of a client, and fences it.'],
  'client ls': ['', 'Lists the clients.'],
  'client evict': ['id', 'Ends the session of a client, and fences it.'],
  'cache status': ['', 'Shows how large its cache is.'],
  'dump inode': ['number', 'Shows what it knows of an inode.'],
  'dump locks': ['', 'Lists the locks of files that clients hold or wait for.'],
  'flush journal': ['', 'Writes what the journal holds to its place.'],
  'damage ls': ['', 'Lists what it has found damaged.'],
  'scrub start': ['path scrubops', 'Looks through a tree for what is damaged.'],
  'scrub status': ['', 'Shows how far it has come.'],
  'scrub abort': ['', 'Ends it.'],
  'scrub pause': ['', 'Halts it.'],
  'scrub resume': ['', 'Lets it go on.'],
}
/** Also `pg COMMAND PGID...`, as Ceph has it. */
export const forceCommandDescriptions: CommandDescriptions = {
  'force-recovery': ['', 'Has it recovered before others.'],
  'force-backfill': ['', 'Has it backfilled before others.'],
  'cancel-force-recovery': ['', 'Takes that back.'],
  'cancel-force-backfill': ['', 'Takes that back.'],
}
export const pgCommandDescriptions: CommandDescriptions = {
  query: ['', 'Shows all that its primary knows of it.'],
  list_unfound: ['offset?', 'Lists objects of which no copy is there.'],
  mark_unfound_lost: ['mulcmd', 'Gives them up: revert to an older copy, or delete.'],
  ...forceCommandDescriptions,
  scrub: ['', 'Compares the copies of its objects.'],
  'deep-scrub': ['', 'Compares them with their data.'],
  repair: ['', 'Puts good copies in the place of bad ones.'],
  'list-inconsistent-obj': ['', 'Shows which copies the last scrub found wrong.'],
  'list-inconsistent-snapset': ['', 'Lists objects whose clones are not what their heads say.'],
}
