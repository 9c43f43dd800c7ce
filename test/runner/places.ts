// The rule that assigns a test file to a run, by its folder and its suffix.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { SIZES, type Size } from '../support/size.ts'

export const root = join(import.meta.dirname, '..', '..')

export const testFiles = (folder = root): string[] =>
  readdirSync(join(folder, 'test'), { recursive: true, encoding: 'utf8' })
    .map((file) => `test/${file.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.ts'))
    .sort()

export function firstRunOf(file: string): Size {
  if (file.includes('.release.')) return 'release'
  return file.includes('.long.') || /^test\/(cluster|clients|samples|browser)\//.test(file) ? 'long' : 'short'
}

/** Returns the runs that include a file. Every later run includes a scaled file too, at its own size. */
export function runsOf(file: string): Size[] {
  const first = firstRunOf(file)
  return file.includes('.scaled.') ? SIZES.slice(SIZES.indexOf(first)) : [first]
}
