// The inputs of the build: package.json, and the source file of each entry.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const root = join(import.meta.dirname, '..', '..')
export const dist = join(root, 'dist')

export const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly name: string
  readonly version: string
  readonly license: string
  readonly engines: { readonly node: string }
  readonly dependencies: Readonly<Record<string, string>>
  readonly peerDependencies: Readonly<Record<string, string>>
}

/** The source file of each package export. A test checks that "exports" in package.json has the same names. */
export const entryPoints: Readonly<Record<string, string>> = {
  cluster: 'src/entry/library.ts',
  librados: 'src/librados/mod.ts',
  rbd: 'src/rbd/mod.ts',
  rgw: 'src/rgw/mod.ts',
  cephfs: 'src/cephfs/mod.ts',
  crush: 'src/crush/mod.ts',
  maps: 'src/maps/mod.ts',
  store: 'src/store/mod.ts',
  msg: 'src/msg/mod.ts',
  mon: 'src/mon/mod.ts',
  osd: 'src/osd/mod.ts',
  mds: 'src/mds/mod.ts',
  'env-node': 'src/env/node/mod.ts',
  'env-sim': 'src/env/sim/mod.ts',
  vitest: 'src/entry/vitest.ts',
  'node-test': 'src/entry/node-test.ts',
  jest: 'src/entry/jest.ts',
  'global-setup': 'src/entry/global-setup.ts',
  'global-teardown': 'src/entry/global-teardown.ts',
  testcontainers: 'src/entry/testcontainers.ts',
}

/** The declarations of each source file, before they are rolled up. The API reference is made from them, and the package omits them. */
export const declarations = join(dist, 'declarations')
export const declarationOf = (source: string): string => join(declarations, source.replace(/\.ts$/, '.d.ts'))

export const programEntries = { program: 'src/entry/program.ts', 'daemon-thread': 'src/entry/daemon-thread.ts' } as const

/** The entries that share no chunks with the exports and the program. */
export const separateEntries = {
  loader: 'src/env/node/chunks/loader.ts',
  installedUrl: 'src/env/node/chunks/installed-url.ts',
  importer: 'src/env/node/import-module.ts',
  mc: 'src/entry/mc.ts',
  page: 'dashboard/page/main.tsx',
  lab: 'dashboard/lab/worker.ts',
  labRuntime: 'dashboard/lab/runtime/globals.ts',
} as const
