// A gateway stores the S3 keys of its machine's settings when it starts. Another machine may have replaced those keys since, so a gateway
// stores them only once after its machine has compared its settings with those of the monitors.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Logger, logUnless } from '../../src/base/mod.ts'
import { replaceFile } from '../../src/datadir/files.ts'
import { type ClusterLayout, isAmongOthers, paths } from '../../src/datadir/layout.ts'
import { removeFile } from '../../src/env/node/mod.ts'

/** Exists once a gateway has stored this machine's S3 keys. */
const markOf = (dir: string): string => join(paths.run(dir), 's3-keys-applied')

export const mayHaveOutdatedKeys = (dir: string, layout: ClusterLayout): boolean => isAmongOthers(dir, layout) && existsSync(markOf(dir))

export const noteCurrentKeys = (dir: string): void => removeFile(markOf(dir))

export function noteAppliedKeys(dir: string, log: Logger): void {
  try {
    if (!existsSync(markOf(dir))) replaceFile(markOf(dir), '')
  } catch (error) {
    logUnless(error, log, 'cannot record that the S3 keys have been applied')
  }
}
