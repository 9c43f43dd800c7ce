// Reads the files that describe running processes: lock files, pid files and injected faults.
import { readFileSync, statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../../base/mod.ts'
import { fileError } from './errors.ts'
import { explainObstacle } from './obstacles.ts'
import { codeOf } from './system.ts'

/**
 * Returns undefined if the file is missing, and '' if its content is lost, because damage to such a file must not prevent a start.
 * @throws SepiolaError if the file may be intact, as with a missing permission or too many open files.
 */
export function readRunFile(path: string): string | undefined {
  try {
    // Unlike a read, this finds a missing file without a free descriptor.
    return statSync(path, { throwIfNoEntry: false }) && readFileSync(path, 'utf8')
  } catch (error) {
    if (isMissingPath(error)) return undefined
    const dataDirectory = basename(dirname(path)) === 'run' ? dirname(dirname(path)) : undefined
    if (explainObstacle(codeOf(error), undefined) !== undefined) throw fileError(`cannot read ${path}`, error, dataDirectory)
    logUnless(error, processLog, `cannot read ${path}`)
    return ''
  }
}
