// The inventory's part in a backup: it names what the other kinds of data leave out, and holds the users' `config-key` entries.
import { execute } from '../../base/commands/ask.ts'
import { compareUtf8, equalBytes, fromUtf8, utf8 } from '../../base/mod.ts'
import { clusterKindOf } from '../../rgw/stored-format.ts'
import { monitorsOf } from '../pools/monitors.ts'
import type { DataKind, RestoreContext, RestoreStep, SectionReader } from '../section.ts'
import { configKeyValue } from './config-keys.ts'
import { configKeysOf } from './monitor-state.ts'
import { backupNote, survey } from './survey.ts'

/** An empty section, which shows that the backup's notes are complete. */
const SURVEYED = 'inventory/surveyed'
/** The records have the keys and the values of the entries. */
const KEYS_SECTION = 'inventory/config-keys'
const NOT_SURVEYED =
  'this backup is from an earlier release, which did not name everything that it left out, such as config options, config-key entries, ' +
  'CRUSH rules, and the settings of file systems, directories and RBD pools'

const configKeysStep = (context: RestoreContext, section: SectionReader): RestoreStep => ({
  name: 'config-key entries',
  conflicts: async () => false,
  async run() {
    const onGap = ({ error }: { error: Error }): void => context.lost({ name: 'some config-key entries', reason: error.message })
    for await (const { key: name, value } of section.records(undefined, onGap)) {
      const key = fromUtf8(name)
      const existing = await configKeyValue(context, key)
      if (!existing) await execute(monitorsOf(context), { prefix: 'config-key set', key }, { input: value })
      else if (!equalBytes(existing, value)) context.note(`config-key '${key}' exists and keeps its value, which differs from the backup`)
    }
  },
})

export const inventoryKind: DataKind = {
  async capture(context) {
    const { rados, signal } = context
    const keys = (await configKeysOf(context, 'configKeys')).sort(compareUtf8)
    if (keys.length > 0)
      await context.section(KEYS_SECTION, async (writer) => {
        for (const key of keys) {
          const value = await configKeyValue(context, key)
          if (value) await writer.add({ key: utf8(key), value, chunks: [] })
        }
      })
    for await (const found of survey({ rados, signal, kind: await clusterKindOf(rados) }, 'backup')) context.note(backupNote(found))
    await context.section(SURVEYED, async () => {})
  },

  async plan(context) {
    if (context.selection) return []
    if (context.sections(SURVEYED).length === 0) context.note(NOT_SURVEYED)
    return context.sections(KEYS_SECTION).map((section) => configKeysStep(context, section))
  },
}
