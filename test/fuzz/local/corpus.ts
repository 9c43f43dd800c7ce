// Valid files from test/corpus, to be mutated.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'

export const CORPUS = join(import.meta.dirname, '..', '..', 'corpus')

export function corpusFiles(folder: string, suffix: string): Buffer[] {
  const names = readdirSync(join(CORPUS, folder)).filter((name) => name.endsWith(suffix))
  const files = names.sort().map((name) => readFileSync(join(CORPUS, folder, name)))
  return suffix.endsWith('.gz') ? files.map((bytes) => gunzipSync(bytes)) : files
}
