// Reads the WebAssembly of the xxhash-wasm package. The package's own JavaScript compiles it asynchronously, which would prevent loading
// with require(). The package does not export this file, so package.json pins its version.
//
// A bundle may run without node_modules. The builds for bundlers and browsers therefore replace this file with the bytes themselves
// (scripts/build/externals.ts).
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

const PACKAGE = 'xxhash-wasm'
const FILE = 'workerd/xxhash.wasm'

export function xxhashBinary(): Uint8Array {
  const { resolve } = createRequire(import.meta.url)
  // Node's resolver would add 3 ms to every command. It is needed only where packages are not in node_modules, as with Yarn's Plug'n'Play.
  const installed = resolve.paths(PACKAGE)?.map((folder) => join(folder, PACKAGE, FILE))
  return readFileSync(installed?.find((path) => existsSync(path)) ?? join(resolve(PACKAGE), '../..', FILE))
}
