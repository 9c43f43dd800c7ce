// The remedies for a data directory whose files come from different points in time.
import { dirname } from 'node:path'
import { isOfServer } from '../../src/datadir/server-folder.ts'
import { commandWord } from '../../src/env/node/mod.ts'

/** @param folders the folders of the daemons that a repair can make usable. */
export function mixtureAdvice(dir: string, folders: readonly string[]): string[] {
  const hidden = isOfServer(dir) ? ` (the folder is hidden, so 'rm -rf ${commandWord(dirname(dir))}/*' leaves it)` : ''
  const repairs = folders.map((folder) => `'sepiola objectstore fsck --repair ${commandWord(folder)}'`)
  return [
    `if an archive was unpacked here, move ${dir} away${hidden}, then unpack the whole archive again`,
    `otherwise, copy out the objects that are still readable with 'sepiola salvage ${commandWord(dir)} OUT'`,
    ...(repairs.length > 0 ? [`to continue with what fits together, and lose the rest, run ${repairs.join(', then ')}`] : []),
  ]
}
