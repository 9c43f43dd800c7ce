// The licences of the libraries that are bundled into dist/: they must go wherever the code goes.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Metafile } from 'esbuild'

function noticeOf(folder: string): string {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Record<string, string>
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file))
  return [`==== ${name} ${version} (${license})`, ...files.map((file) => readFileSync(join(folder, file), 'utf8').trim())].join('\n\n')
}

export function noticesOf(bundles: readonly Metafile[]): string {
  const sources = bundles.flatMap(({ inputs }) => Object.keys(inputs))
  const folders = new Set(sources.flatMap((source) => /^[^:]*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source)?.[0] ?? []))
  return `${[...folders].sort().map(noticeOf).join('\n\n')}\n`
}
