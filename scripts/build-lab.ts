// Bundles the laboratory's worker: the daemons, the simulator and its workloads for a browser, with dashboard/lab/runtime in place of Node.
import { basename, join } from 'node:path'
import { build, type Metafile, type Plugin } from 'esbuild'
import { WORKER_FILE } from '../dashboard/contract/lab-worker.ts'

const LAB_ENTRY = 'dashboard/lab/worker.ts'

const root = join(import.meta.dirname, '..')
const runtime = join(root, 'dashboard', 'lab', 'runtime')

/** Node's module -> the file that holds as much of it as simulated runs use. */
const standIns: Readonly<Record<string, string>> = {
  'node:buffer': 'buffer.ts',
  'node:crypto': 'crypto.ts',
  'node:zlib': 'zlib.ts',
  'node:events': 'events.ts',
}
/** The files that the bundler is given by name. */
export const labEntries: readonly string[] = [
  LAB_ENTRY,
  ...['globals.ts', ...Object.values(standIns)].map((file) => `dashboard/lab/runtime/${file}`),
]
/** Loaded on demand by real clusters alone. */
const leftOut = ['env/node/mod.ts', 'cluster/directory/access.ts', '@grpc/grpc-js']

/** Gives every export of Node's modules a stand-in, or a function that fails by its name. */
const withoutNode: Plugin = {
  name: 'without-node',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace: 'node', sideEffects: false }))
    onLoad({ filter: /./, namespace: 'node' }, async ({ path }) => {
      const standIn = standIns[path]
      const present = standIn ? Object.keys(await import(join(runtime, standIn))) : []
      const missing = Object.keys(await import(path)).filter((name) => name !== 'default' && !present.includes(name))
      const lines = missing.map((name) => `export const ${name} = /* @__PURE__ */ absent('${name} of ${path}')`)
      if (standIn) lines.push(`export * from './${standIn}'`)
      return { contents: ["import { absent } from './absent.ts'", ...lines].join('\n'), resolveDir: runtime }
    })
    // The gateway's HTTP client calls Node as it loads. Simulated gateways are given another.
    onLoad({ filter: /rgw.http.push\.ts$/ }, () => ({
      contents: "import { absent } from './absent.ts'; export const push = absent('sending an event by HTTP')",
      resolveDir: runtime,
    }))
    for (const path of leftOut) onResolve({ filter: new RegExp(`${path}$`) }, () => ({ path, namespace: 'left-out' }))
    onLoad({ filter: /./, namespace: 'left-out' }, ({ path }) => ({
      contents: `import { notHere } from './absent.ts'; throw notHere('${path}')`,
      resolveDir: runtime,
    }))
  },
}

/** Writes lab-worker.js into `outdir`, and beside it the chunks that it loads when it needs them. */
export async function buildLab(outdir: string): Promise<Metafile> {
  const { metafile } = await build({
    metafile: true,
    entryPoints: { [basename(WORKER_FILE, '.js')]: join(root, LAB_ENTRY) },
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
    minify: true,
    chunkNames: 'lab-[hash]',
    inject: [join(runtime, 'globals.ts')],
    plugins: [withoutNode],
    logLevel: 'warning',
  })
  return metafile
}
