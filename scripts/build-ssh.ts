// Bundles the JavaScript of ssh2, which only `fs serve` loads. As a dependency, ssh2 would compile optional C++ code at every install.
import { join } from 'node:path'
import { build, type Metafile } from 'esbuild'

/** The bundle's name. It is in the same folder as the chunk that requires it. */
export const SSH_FILE = 'ssh2.cjs'

export async function buildSsh(chunks: string): Promise<Metafile> {
  const { metafile } = await build({
    metafile: true,
    stdin: {
      // Omit the SSH client, which is a third of the code.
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
    // ssh2 tries to require these native parts, and works without them.
    external: ['cpu-features', '*.node'],
    minify: true,
    // ssh2 compares the name of one of its classes.
    keepNames: true,
    lineLimit: 140,
    legalComments: 'none',
    logLevel: 'warning',
  })
  return metafile
}
