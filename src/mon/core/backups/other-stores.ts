// The config keys through which the backup commands tell the monitors that a schedule's target holds the backups of other stores
// (src/backup/succession.ts). Only those commands can read the target.
import { fromUtf8, jsonOrUndefined } from '../../../base/mod.ts'
import type { Schedule } from './schedule.ts'

/** It exists once the cluster has been restored, or is known to be a store of its own. */
export const ORIGIN_KEY = 'backup/origin'
export const otherStoresKey = (schedule: string): string => `backup/other-stores/${schedule}`

export interface OtherStores {
  /** The schedule's target when the record was written. */
  readonly target: string
  /** One for each store. It ends with the command that restores it. */
  readonly messages: readonly string[]
}

export function otherStoreMessages({ name, settings }: Schedule, configKey: (key: string) => Uint8Array | undefined): string[] {
  const stored = configKey(ORIGIN_KEY) ? undefined : configKey(otherStoresKey(name))
  // An administrator can set the key to anything.
  const record = stored && (jsonOrUndefined(fromUtf8(stored)) as Partial<OtherStores> | null | undefined)
  return record?.target === settings.target ? [record.messages].flat().filter((message) => typeof message === 'string') : []
}
