// The commands that read the states or placements of PGs. They wait while the table of PGs follows a new map in the background. A command
// that is missing here and lists PGs still gets the right answer, but makes the monitor finish that work in one turn.

/** These commands wait for the map that was current when they arrived, so a series of map changes cannot delay them indefinitely. */
export const SUMMARY_READERS: ReadonlySet<string> = new Set([
  'status',
  'health',
  'health mute',
  'health webhook test',
  'pg stat',
  'progress',
])

/** These commands wait for the newest map. */
export const PG_READERS: ReadonlySet<string> = new Set([
  'balancer eval',
  'balancer eval-verbose',
  'balancer status',
  'machine update',
  'osd blocked-by',
  'osd df',
  'osd ok-to-stop',
  'osd pool set-replicas',
  'osd safe-to-destroy',
  'pg dump',
  'pg dump_stuck',
  'pg ls',
  'pg ls-by-osd',
  'pg ls-by-pool',
  'pg ls-by-primary',
  'report',
])
