// Writes the type declarations of the package's exports to dist/types. Declarations that no export refers to are omitted.
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { posix } from 'node:path'
import { declarationOf, shakeTypes } from './shake-types.ts'

const { dirname, join } = posix
const root = `${import.meta.dirname}/..`
const GENERATED = 'proto/generated/sepiola.d.ts'
/**
 * The daemons' internals, which public types refer to but users do not read. Their comments are removed, unless an entry imports the file.
 */
const INSIDE = /^src\/(ceph|mds|mon|osd|paxos|rgw)\//

export function buildTypes(dist: string, sources: readonly string[]): void {
  const all = join(dist, 'all-types')
  const tsc = `${root}/node_modules/typescript/bin/tsc`
  execFileSync(process.execPath, [tsc, '-p', `${root}/tsconfig.build.json`, '--outDir', all], { stdio: 'inherit' })
  cpSync(`${root}/${GENERATED}`, join(all, GENERATED))
  const read = (file: string): string => readFileSync(join(all, file), 'utf8')

  const entries = sources.map(declarationOf)
  const importsOf = (file: string): string[] =>
    [...read(file).matchAll(/from ['"](\.[^'"]+)['"]/g)].map(([, path = '']) => join(dirname(file), declarationOf(path)))
  const named = new Set([...entries, ...entries.flatMap(importsOf)])
  for (const [file, left] of shakeTypes(entries, read)) {
    const documented = INSIDE.test(file) && !named.has(file) ? left.replace(/^ *\/\*\*[\s\S]*?\*\/\n?/gm, '') : left
    const text = documented.replace(/^(?: {4})+/gm, (indent) => '\t'.repeat(indent.length / 4))
    const kept = join(dist, 'types', file)
    mkdirSync(dirname(kept), { recursive: true })
    // The declarations use Node's types, so they must be loaded even if the user's configuration does not list them.
    writeFileSync(kept, entries.includes(file) ? `/// <reference types="node" />\n${text}` : text)
  }
  rmSync(all, { recursive: true })
}
