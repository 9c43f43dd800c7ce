// Migrates the entries that users keep in the monitors' `config-key` store.
import { hash } from 'node:crypto'
import { configKeysOf, configKeyValue, monitorsOf } from '../../backup/shared.ts'
import { execute } from '../../base/commands/ask.ts'
import type { Job, Part } from './job.ts'
import { monitorEntriesPart } from './monitor-entries.ts'

export const configKeysPart = (job: Job): Part =>
  monitorEntriesPart<Uint8Array>(job, {
    kind: 'config-key',
    plural: 'config-key entries',
    nameOf: (key) => `config-key ${key}`,
    list: (side) => configKeysOf(side, 'configKeys'),
    read: configKeyValue,
    stateOf: (value) => hash('sha256', value, 'hex'),
    differenceOf: () => 'its value differs',
    write: (key, value) => execute(monitorsOf(job.to), { prefix: 'config-key set', key }, { input: value }),
    remove: (key) => execute(monitorsOf(job.to), { prefix: 'config-key rm', key }),
  })
