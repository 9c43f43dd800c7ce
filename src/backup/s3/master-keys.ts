// The master keys of server-side encryption, which the monitors store. A key has a random name and never changes, so the keys of a backup
// and those of the target cluster exist side by side. The entry without the random part names the key for new objects.
import { pb } from '../../../proto/mod.ts'
import { compareUtf8, fromUtf8, SepiolaError, utf8 } from '../../base/mod.ts'
import { type Connection, command } from '../pools/monitors.ts'
import { decodeValue, RECORD_VERSION } from '../pools/records.ts'
import type { CaptureContext, RestoreContext } from '../section.ts'

const SECTION = 's3/master-keys'
const PREFIX = 'rgw/keys/'

/** False for an entry that names the key for new objects. */
export const isMasterKey = (name: string): boolean => name.includes('/', PREFIX.length)

export const masterKeysOf = async (context: Pick<Connection, 'rados' | 'signal'>): Promise<Map<string, string>> =>
  new Map(Object.entries(JSON.parse(await command(context, { prefix: 'config-key dump', key: PREFIX }))))

/** Call it after the cut, so that it finds the key of every object. */
export async function captureMasterKeys(context: CaptureContext): Promise<void> {
  const keys = [...(await masterKeysOf(context))].sort(([a], [b]) => compareUtf8(a, b))
  await context.section(SECTION, async (writer) => {
    for (const [name, value] of keys)
      await writer.add({ key: utf8(name), value: pb.BackupSecret.encode({ v: RECORD_VERSION, value }), chunks: [] })
  })
}

/** Adds the keys that the cluster lacks. The cluster continues to encrypt new objects with keys of its own. */
export async function restoreMasterKeys(context: RestoreContext): Promise<void> {
  const existing = await masterKeysOf(context)
  for (const section of context.sections(SECTION)) {
    for await (const record of section.records()) {
      const [key, val] = [fromUtf8(record.key), decodeValue(pb.BackupSecret, record.value).value]
      if (!isMasterKey(key) || existing.get(key) === val) continue
      if (existing.has(key))
        throw new SepiolaError('EEXIST', `the cluster has a different master key with the name '${key}'; restore into another cluster`)
      await command(context, { prefix: 'config-key set', key, val })
    }
  }
}
