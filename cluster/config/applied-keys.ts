// A gateway stores the S3 keys of its machine's settings when it starts. Another machine may have replaced those keys since, so a gateway
// stores them only once after its machine has compared its settings with those of the monitors.
import { existsSync } from 'node:fs'
import { type Logger, logUnless } from '../../src/base/mod.ts'
import { replaceFile } from '../../src/datadir/files.ts'
import { type ClusterLayout, isAmongOthers, paths } from '../../src/datadir/layout.ts'
import { removeFile } from '../../src/env/node/mod.ts'

export const mayHaveOutdatedKeys = (dir: string, layout: ClusterLayout): boolean =>
  isAmongOthers(dir, layout) && existsSync(paths.appliedKeys(dir))

export const noteCurrentKeys = (dir: string): void => removeFile(paths.appliedKeys(dir))

export function noteAppliedKeys(dir: string, log: Logger): void {
  try {
    if (!existsSync(paths.appliedKeys(dir))) replaceFile(paths.appliedKeys(dir), '')
  } catch (error) {
    logUnless(error, log, 'cannot record that the S3 keys have been applied')
  }
}
