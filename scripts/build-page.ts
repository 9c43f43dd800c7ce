// Bundles the dashboard into dist/page: the frame, one chunk per view, and one style sheet. When run directly, it builds only dist/page.
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build, type Metafile } from 'esbuild'
import { buildLab } from './build-lab.ts'

export const PAGE_ENTRY = 'dashboard/page/main.tsx'

const root = join(import.meta.dirname, '..')
const outdir = join(root, 'dist', 'page')

export async function buildPage(): Promise<Metafile[]> {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(root, PAGE_ENTRY)],
    outdir,
    write: false,
    metafile: true,
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    charset: 'utf8',
    minify: true,
    logLevel: 'warning',
  })
  rmSync(outdir, { recursive: true, force: true })
  mkdirSync(outdir, { recursive: true })
  // main.css contains the styles of all views, so esbuild's per-view style sheets are redundant.
  for (const { path, contents } of outputFiles) if (!path.endsWith('.css') || basename(path) === 'main.css') writeFileSync(path, contents)
  for (const file of ['index.html', 'icon.svg']) copyFileSync(join(root, 'dashboard', 'page', file), join(outdir, file))
  return [metafile, await buildLab(outdir)]
}

if (import.meta.main) await buildPage()
