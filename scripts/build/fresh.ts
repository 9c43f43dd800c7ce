// Detects whether dist/ is up to date with the sources, so that an unnecessary build can be skipped.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The folders that the build depends on. The laboratory bundles the simulator's workloads, so they include two test folders. */
export const sourceFolders = ['src', 'cluster', 'dashboard', 'proto', 'scripts', 'test/sim', 'test/support']
const files = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json']

/** One hash over every file that a build depends on. */
export function hashSources(root: string): string {
  const all = sourceFolders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((f) => join(folder, f)),
  )
  const hash = createHash('sha256')
  for (const file of [...all.filter((f) => /\.(js|tsx?|json|css|html|svg)$/.test(f)), ...files].sort())
    if (existsSync(join(root, file))) hash.update(`${file}\0`).update(readFileSync(join(root, file)))
  return hash.digest('hex')
}

const stamp = (dist: string): string => join(dist, '.built-from')
export const isFresh = (dist: string, sources: string): boolean => existsSync(stamp(dist)) && readFileSync(stamp(dist), 'utf8') === sources
export const noteBuilt = (dist: string, sources: string): void => writeFileSync(stamp(dist), sources)
