// Bundles the JavaScript of ssh2, which only `fs serve` loads. As a dependency it would run a C++ compiler at every install, for parts that it does without.
import { join } from 'node:path'
import { build, type Metafile } from 'esbuild'

/** Beside the chunk that requires it. */
export const SSH_FILE = 'ssh2.cjs'

export async function buildSsh(chunks: string): Promise<Metafile> {
  const { metafile } = await build({
    metafile: true,
    stdin: {
      // Its client is a third of it.
      contents: `module.exports = {
        Server: require('ssh2/lib/server.js'),
        utils: { ...require('ssh2/lib/keygen.js'), parseKey: require('ssh2/lib/protocol/keyParser.js').parseKey },
      }`,
      resolveDir: import.meta.dirname,
    },
    outfile: join(chunks, SSH_FILE),
    bundle: true,
    platform: 'node',
    target: 'node22',
    // It tries to require them, and goes on without.
    external: ['cpu-features', '*.node'],
    minify: true,
    keepNames: true,
    lineLimit: 140,
    legalComments: 'none',
    logLevel: 'warning',
  })
  return metafile
}
