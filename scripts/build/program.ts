// Bundles the command and the package's exports. Shared code is split into chunks, which are loaded on demand.
import { join } from 'node:path'
import type { InputOptions, OutputChunk, Plugin } from 'rolldown'
import { bundle } from './bundle.ts'
import { completionTable } from './completion.ts'
import { writeEntries } from './entries.ts'
import { builtins, dependencies, embeddedXxhash } from './externals.ts'
import { dist, entryPoints, programEntries, separateEntries } from './manifest.ts'

/** The loader's scripts cannot call `import()`, so the file that imports a user's modules remains an ES module. */
const importModule: Plugin = {
  name: 'import-module',
  resolveId: { filter: { id: /\/import-module\.ts$/ }, handler: () => ({ id: '../import-module.js', external: true }) },
}

/** Lets the chunks work inside a user's bundle, in every output format. */
const relocatable: Plugin = {
  name: 'relocatable',
  renderChunk: {
    filter: { code: 'import.meta.url' },
    handler: (code) => `import { installedUrl } from './installed-url.js'\n${code.replaceAll('import.meta.url', 'installedUrl')}`,
  },
}

const chunks: InputOptions = {
  input: { ...entryPoints, ...programEntries },
  plugins: [builtins, dependencies, importModule, completionTable],
  preserveEntrySignatures: 'strict',
  makeAbsoluteExternalsRelative: false,
}

export async function buildProgram(): Promise<OutputChunk[]> {
  const { loader, importer, installedUrl } = separateEntries
  const [modules, ...others] = await Promise.all([
    bundle(
      { ...chunks, plugins: [chunks.plugins, embeddedXxhash, relocatable] },
      { dir: join(dist, 'chunks'), minifyInternalExports: false },
    ),
    bundle({ input: installedUrl, plugins: [builtins] }, { dir: join(dist, 'chunks') }),
    bundle(chunks, {
      dir: join(dist, 'scripts'),
      // These maps hold the package's only copy of the sources.
      sourcemap: true,
      sourcemapExcludeSources: false,
      format: 'cjs',
      entryFileNames: '[name].cjs',
      chunkFileNames: '[name]-[hash].cjs',
      strict: true,
      exports: 'named',
      dynamicImportInCjs: false,
    }),
    bundle({ input: [loader, importer], plugins: [builtins] }, { dir: dist, sourcemap: true, sourcemapExcludeSources: false }),
    // As a dependency, ssh2 would compile its optional native parts at every installation. It works without them.
    bundle(
      { input: 'ssh2', external: ['cpu-features', /\.node$/], treeshake: true },
      { file: join(dist, 'ssh2.cjs'), format: 'cjs', sourcemap: true },
    ),
  ])
  writeEntries(modules)
  return [modules, ...others].flat()
}
