// Injected faults are stored by name, and a new OSD or monitor can get the name of a removed daemon.
import { jsonOrUndefined } from '../../src/base/mod.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { paths } from '../../src/datadir/layout.ts'
import { readRunFile } from '../../src/env/node/mod.ts'

/** Removes the faults of a daemon that is not running from run/faults.json. */
export function forgetFaults(dir: string, daemon: string): void {
  const { [daemon]: own, ...others } = (jsonOrUndefined(readRunFile(paths.faults(dir)) ?? '{}') ?? {}) as Record<string, unknown>
  if (own !== undefined) writeFileDurably(paths.faults(dir), JSON.stringify(others))
}
