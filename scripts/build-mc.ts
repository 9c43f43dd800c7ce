// Bundles the image's `mc` into the file that the first argument names. The npm package does not contain it.
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'

export const MC_ENTRY = 'src/entry/mc.ts'

if (import.meta.main) {
  const root = join(import.meta.dirname, '..')
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
  const [outfile] = process.argv.slice(2)
  if (!outfile) throw new Error('usage: node scripts/build-mc.ts FILE.mjs')
  await build({
    entryPoints: [join(root, MC_ENTRY)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    banner: { js: '#!/usr/bin/env node' },
    define: { SEPIOLA_VERSION: JSON.stringify(version) },
  })
  chmodSync(outfile, 0o755)
}
