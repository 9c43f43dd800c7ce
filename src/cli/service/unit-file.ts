// The file of a unit. Its last line is a signature with hashes of the data directory and of the text before it. Only a file with a valid
// signature is replaced or removed, so a unit that an administrator wrote or edited always stays.
import { createHash } from 'node:crypto'
import { chmodSync, lstatSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { SepiolaError } from '../../base/mod.ts'
import { makeFolderDurably, writeFileDurably } from '../../datadir/files.ts'
import { removeFile } from '../../env/node/mod.ts'
import type { ServiceManager } from '../../env/node/service-manager.ts'

const UNIT_BYTES_MAX = 1 << 20
const SIGNATURE = /^(?:#|<!--) Written by 'sepiola service install'\. Do not edit\. Directory (\w{16}), text (\w{16})\.(?: -->)?\n$/

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16)

export function signed(text: string, dir: string, manager: ServiceManager): string {
  const signature = `Written by 'sepiola service install'. Do not edit. Directory ${hashOf(dir)}, text ${hashOf(text)}.`
  return `${text}${manager === 'systemd' ? `# ${signature}` : `<!-- ${signature} -->`}\n`
}

/** @returns the hash of the unit's data directory, or undefined if there is no file. @throws SepiolaError EEXIST for a foreign file. */
function directoryHashIn(path: string, verb: string): string | undefined {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found) return undefined
  const text = found.isFile() && found.size <= UNIT_BYTES_MAX ? readFileSync(path, 'utf8') : ''
  const at = text.lastIndexOf('\n', text.length - 2) + 1
  const [, directory, hash] = SIGNATURE.exec(text.slice(at)) ?? []
  if (hash === hashOf(text.slice(0, at))) return directory
  const why = hash === undefined ? "'sepiola service install' did not write it" : 'it has been edited'
  throw new SepiolaError('EEXIST', `cannot ${verb} ${path}, because ${why}: remove it yourself, or choose another name with --unit`)
}

function explaining<T>(path: string, change: () => T): T {
  try {
    return change()
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code !== 'EACCES' && code !== 'EPERM' && code !== 'EROFS') throw cause
    throw new SepiolaError(code, `cannot change ${path} (${code}): run this command as root, or choose a folder with --unit-dir`, { cause })
  }
}

/** @throws SepiolaError EEXIST if the file is foreign or serves another data directory, EACCES. */
export function writeUnit(path: string, text: string, dir: string): void {
  explaining(path, () => {
    if (![undefined, hashOf(dir)].includes(directoryHashIn(path, 'replace')))
      throw new SepiolaError(
        'EEXIST',
        `${path} runs another data directory than ${dir}: choose another name with --unit, or run 'sepiola service uninstall' first`,
      )
    makeFolderDurably(dirname(path))
    writeFileDurably(path, text)
    chmodSync(path, 0o644)
  })
}

/**
 * @param dir the data directory that the unit must serve, if it matters.
 * @throws SepiolaError ENOENT, EEXIST if the file is foreign or serves another data directory, EACCES, and the errors of `assertUnused`.
 */
export function removeUnit(path: string, dir: string | undefined, assertUnused: () => void): void {
  explaining(path, () => {
    const served = directoryHashIn(path, 'remove')
    if (served === undefined) throw new SepiolaError('ENOENT', `${path} does not exist: check --unit, --unit-dir and --manager`)
    if (dir !== undefined && served !== hashOf(dir))
      throw new SepiolaError('EEXIST', `${path} runs another data directory than ${dir}: name the unit of that directory with --unit`)
    assertUnused()
    removeFile(path)
  })
}
