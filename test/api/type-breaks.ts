// Compares the recorded declarations of the releases with those of a built checkout.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { TypeComparer } from './compare-types.ts'
import { createProgram, entriesOf, exportsOf, exportsOfFile, isOwn, ts } from './compiler.ts'

const RELEASES_FOLDER = join(import.meta.dirname, 'releases')
export const releases = readdirSync(RELEASES_FOLDER).flatMap((file) => /^(.+)\.d\.ts\.gz$/.exec(file)?.[1] ?? [])
export const recordedLines = (release: string, kind: 'runtime' | 'commands'): string[] =>
  readFileSync(join(RELEASES_FOLDER, `${release}.${kind}.txt`), 'utf8')
    .trimEnd()
    .split(/\r?\n/)

/** Interfaces that only the library implements. A program passes their values on, so a new member breaks nothing. */
const HANDLES = new Set(['Message', 'PgHistory', 'ReadOp', 'RunningSteps', 'StoreContext'])
/** Classes that no entry exports but that programs use. Other such classes are the internals of daemons and clients. */
const USED_CLASSES = new Set(['FileType', 'Options', 'Scheduler', 'SepiolaError', 'SimMachine', 'SimNetwork', 'SimRandom', 'UserStore'])

/** A program of the current declarations and the rollup of each release. */
export interface Declarations {
  readonly program: ts.Program
  rollupOf(release: string): string
}
export function loadDeclarations(root: string): Declarations {
  const scratch = mkdtempSync(join(tmpdir(), 'sepiola-api-'))
  const rollupOf = (release: string): string => join(scratch, `${release}.d.mts`)
  try {
    for (const release of releases) writeFileSync(rollupOf(release), gunzipSync(readFileSync(join(RELEASES_FOLDER, `${release}.d.ts.gz`))))
    return { program: createProgram([...entriesOf(root).map(({ declarations }) => declarations), ...releases.map(rollupOf)]), rollupOf }
  } finally {
    rmSync(scratch, { recursive: true })
  }
}

/** Returns a sentence for each declaration of the rollup that the checkout has removed or narrowed. */
export function typeBreaks({ program, rollupOf }: Declarations, release: string, root: string): string[] {
  const values = new Set(recordedLines(release, 'runtime'))
  const checker = program.getTypeChecker()
  const before = [...exportsOfFile(program, rollupOf(release))].map(([name, namespace]) => ({
    name,
    exported: exportsOf(checker, namespace),
  }))
  const exported = new Set(before.flatMap((entry) => [...entry.exported.values()]))
  const isInternal = (symbol: ts.Symbol): boolean =>
    (symbol.flags & ts.SymbolFlags.Class) !== 0 && isOwn(symbol) && !exported.has(symbol) && !USED_CLASSES.has(symbol.name)
  const comparer = new TypeComparer(checker, { isInternal, handles: HANDLES })
  const pairs = before.flatMap((entry) => {
    const file = entriesOf(root).find(({ name }) => name === entry.name)?.declarations
    const now = file === undefined ? undefined : exportsOfFile(program, file)
    return [...entry.exported].map(([name, old]) => ({ path: `${entry.name} ${name}`, old, now: now?.get(name) }))
  })
  const problems = [
    ...pairs.flatMap(({ path, now }) => (now ? [] : [`${path} is no longer exported`])),
    // The rollup does not show that a class was exported as a type only.
    ...pairs.flatMap(({ path, old, now }) =>
      now && (values.has(path) || !(old.flags & ts.SymbolFlags.Class)) ? comparer.compareValue(path, old, now) : [],
    ),
    ...pairs.flatMap(({ path, old, now }) => (now ? comparer.compareType(path, old, now) : [])),
  ]
  return [...new Set(problems)].sort()
}
