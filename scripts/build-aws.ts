// Bundles the parts of AWS's SDK that find credentials. Only a backup or a migration without a key in its variables loads them.
import { join } from 'node:path'
import { build, type Metafile, type Plugin } from 'esbuild'

const SOURCE = join(import.meta.dirname, '../src/rgw/remote/aws-packages.ts')
/** It is in the same folder as the chunk that requires it. */
const AWS_FILE = 'aws-credentials.cjs'

/** Replaces the source file with the bundle. In the main build, the SDK's dynamic imports would become dozens of chunks. */
export const requireAws: Plugin = {
  name: 'require-aws',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /aws-credentials\.cjs$/ }, ({ path }) => ({ path, external: true }))
    onLoad({ filter: /remote[\\/]aws-packages\.ts$/ }, async () => ({
      contents: `export const { ${Object.keys(await import(SOURCE)).join(', ')} } = require('./${AWS_FILE}')`,
    }))
  },
}

export async function buildAws(chunks: string): Promise<Metafile> {
  const { metafile } = await build({
    metafile: true,
    entryPoints: [SOURCE],
    outfile: join(chunks, AWS_FILE),
    bundle: true,
    platform: 'node',
    target: 'node22',
    // Unused code can be removed only from the ES modules.
    mainFields: ['module', 'main'],
    minify: true,
    lineLimit: 140,
    legalComments: 'none',
    logLevel: 'warning',
  })
  return metafile
}
