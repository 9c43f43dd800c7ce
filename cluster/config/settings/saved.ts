// Converts between the options of a cluster, the S3 settings in cluster.json and the options of a gateway, as the table of settings says.
import type { S3Settings } from '../../../src/datadir/layout.ts'
import type { RgwOptions } from '../../../src/rgw/mod.ts'
import type { ClusterOptions } from '../options.ts'
import { SETTING_ROWS } from './table.ts'

/** Returns the saved settings that the options replace. A key with the value undefined is to be removed. */
export function savedSettingsOf(asked: ClusterOptions): Partial<S3Settings> {
  const saved: Record<string, unknown> = {}
  for (const [name, row] of SETTING_ROWS) {
    const value = asked[name]
    if (row.saved && value !== undefined && value !== null) saved[row.saved] = row.toSaved ? row.toSaved(value) : value
  }
  return saved
}

/** Returns the options that a gateway receives as they are saved. */
export function gatewayOptionsOf(s3: S3Settings): Partial<RgwOptions> {
  const values = new Map<string, unknown>(Object.entries(s3))
  return Object.fromEntries(SETTING_ROWS.flatMap(([, { saved, gateway }]) => (saved && gateway ? [[gateway, values.get(saved)]] : [])))
}
