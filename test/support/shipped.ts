// The libraries as `npm run build` built them, for tests with daemon processes, which take twice as long to load from the sources. Their
// classes differ from those of src/, so a test must import everything that it passes a connection to from here.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as cluster from '../../cluster/mod.ts'
import type * as cephfs from '../../src/cephfs/mod.ts'
import type * as librados from '../../src/librados/mod.ts'
import type * as rbd from '../../src/rbd/mod.ts'
import { root } from './program.ts'

const load = <T>(name: string): Promise<T> => import(pathToFileURL(join(root, 'dist', `${name}.js`)).href)

export const { Cluster, ClusterState, readTopology } = await load<typeof cluster>('cluster')
export type Cluster = cluster.Cluster
export const { FileSystem, tellMds } = await load<typeof cephfs>('cephfs')
export type FileSystem = cephfs.FileSystem
export const { Rados } = await load<typeof librados>('librados')
export type Rados = librados.Rados
export const { Image, RBD } = await load<typeof rbd>('rbd')
