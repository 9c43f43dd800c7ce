// Bundles the dashboard into dist/page: the frame, one chunk per view, and one style sheet. When run directly, it builds only these.
// It uses esbuild, because Rolldown does not bundle style sheets.
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build } from 'esbuild'
import { dist, root, separateEntries } from './manifest.ts'

const outdir = join(dist, 'page')

/** @returns the source files that the bundles include. */
export async function buildPage(): Promise<string[]> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [separateEntries.page],
    outdir,
    write: false,
    metafile: true,
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    charset: 'utf8',
    minify: true,
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'warning',
  })
  mkdirSync(outdir, { recursive: true })
  // main.css contains the styles of all views, so esbuild's per-view style sheets are redundant.
  const isRedundant = (name: string): boolean => name.includes('.css') && !name.startsWith('main.')
  for (const { path, contents } of outputFiles) if (!isRedundant(basename(path))) writeFileSync(path, contents)
  for (const file of ['index.html', 'icon.svg']) copyFileSync(join(root, 'dashboard', 'page', file), join(outdir, file))
  return Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs))
}

if (import.meta.main) await buildPage()
