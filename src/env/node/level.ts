// Loads `level` on first use, because clients open no store and would pay for it at every start.
//
// On Node, `level` is LevelDB through `classic-level`. The code in leveldb/ parses and links LevelDB's files, so package.json pins that
// package to one version. `level` accepts later versions too, and a package manager may give it one.
import { createRequire } from 'node:module'
import type { ClassicLevel } from 'classic-level'
import { isExpected, SepiolaError } from '../../base/mod.ts'

/** The types of `level` lack the methods that only LevelDB has, such as `compactRange`. */
type LevelClass = typeof ClassicLevel

const bindingVersion = (from: string): string => createRequire(from)('classic-level/package.json').version

/** Whether `level` uses the same version of `classic-level` as the file at this path or URL, which has the pinned version. */
export const usesPinnedBinding = (from: string): boolean => bindingVersion(createRequire(from).resolve('level')) === bindingVersion(from)

async function load(): Promise<LevelClass> {
  // Another version must never open a store.
  if (!usesPinnedBinding(import.meta.url)) return (await import('classic-level')).ClassicLevel
  return (await import('level')).Level as unknown as LevelClass
}

/** If the packages are present, their native module is not: classic-level has no binary for some platforms, and npm 12 runs no compiler unasked. */
const remedyFor = (cause: Error): string =>
  isExpected(cause, 'MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND')
    ? 'install Sepiola again, and keep a bundle beside or below the node_modules folder that has it'
    : "if classic-level has no binary for this platform, install Python and a C++ compiler, and run 'npm install-scripts approve classic-level' (npm 12 only) and 'npm rebuild classic-level'"

let loading: Promise<LevelClass> | undefined

/** @throws SepiolaError ENOSYS, so that a broken installation does not pass for a damaged store. */
export const loadLevel = (): Promise<LevelClass> =>
  (loading ??= load().catch((cause: Error) => {
    throw new SepiolaError('ENOSYS', `cannot load level (${cause.message.split('\n')[0]}); ${remedyFor(cause)}`, { cause })
  }))
