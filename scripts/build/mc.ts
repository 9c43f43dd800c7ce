// Bundles the image's `mc` into the file that the first argument names. The npm package does not contain it.
import { chmodSync } from 'node:fs'
import { resolve } from 'node:path'
import { bundle } from './bundle.ts'
import { dependencies } from './externals.ts'
import { separateEntries } from './manifest.ts'

const [file] = process.argv.slice(2)
if (!file) throw new Error('usage: node scripts/build/mc.ts FILE.mjs')
await bundle(
  { input: separateEntries.mc, plugins: [dependencies] },
  { file: resolve(file), codeSplitting: false, postBanner: '#!/usr/bin/env node' },
)
chmodSync(file, 0o755)
