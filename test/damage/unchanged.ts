// Checks that a start or a repair that fails has changed nothing. It compares the name and content of every file in the server's folder,
// with two exemptions:
//
// - Files that hold no data (`isTransient`): locks, diagnostic logs, reserved space, and the folders `run` and `log`.
// - If the trial has damaged the store of one daemon, the store of the other. That daemon starts, and works until the failure ends it.
//
// The copy of a small file is compared by the content that it holds. Its header identifies the original's inode, which is another one in
// each copy of the folder.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readCopy } from '../../src/datadir/copies/copy-file.ts'
import { copyPathOf } from '../../src/datadir/copies/names.ts'
import { filesIn } from './folders.ts'
import { isTransient } from './kinds.ts'

const NAMES_SHOWN = 4
const COPY_SUFFIX = copyPathOf('')
const daemonOfStore = (file: string): string | undefined => /^\.sepiola\/([^/]+)\/(block|db|store\.db)/.exec(file)?.[1]

function digestsOf(dir: string, damagedFile: string): Map<string, string> {
  const isExempt = (file: string): boolean => {
    const [daemon, damaged] = [file, damagedFile].map(daemonOfStore)
    return isTransient(file) || (daemon !== undefined && damaged !== undefined && daemon !== damaged)
  }
  const contentOf = (path: string): Buffer =>
    (path.endsWith(COPY_SUFFIX) ? readCopy(path.slice(0, -COPY_SUFFIX.length))?.content : undefined) ?? readFileSync(path)
  const files = filesIn(dir).filter((file) => !isExempt(file))
  return new Map(
    files.map((file) => [
      file,
      createHash('sha1')
        .update(contentOf(join(dir, file)))
        .digest('hex'),
    ]),
  )
}

/** Notes a folder's contents. @returns a function that describes what a failed step has changed since. */
export function watchFolder(dir: string, damagedFile: string): (step: string) => string[] {
  const before = digestsOf(dir, damagedFile)
  return (step) => {
    const after = digestsOf(dir, damagedFile)
    const changes = {
      removed: [...before.keys()].filter((file) => !after.has(file)),
      changed: [...before.keys()].filter((file) => after.has(file) && after.get(file) !== before.get(file)),
      added: [...after.keys()].filter((file) => !before.has(file)),
    }
    return Object.entries(changes).flatMap(([what, files]) =>
      files.length === 0 ? [] : `the failed ${step} has ${what} ${files.length} files (${files.slice(0, NAMES_SHOWN).join(', ')})`,
    )
  }
}
