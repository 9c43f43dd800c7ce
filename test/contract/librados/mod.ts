// The contract of Rados and IoCtx: what a program may rely on with Sepiola's protocol, with Ceph's protocol, and on real Ceph.
import { afterAll, beforeAll, beforeEach } from 'vitest'
import type { Rados } from '../../../src/librados/mod.ts'
import { clusterContract } from './cluster.ts'
import { coordinationContract } from './coordination.ts'
import { objectContract } from './objects.ts'
import type { Scene } from './scene.ts'
import { snapshotContract } from './snapshots.ts'

/** Defines the tests in the current suite. The cluster needs one OSD, osd.0, and a monitor named a. */
export function libradosContract(connect: () => Promise<Rados>): void {
  const scene = {
    connect,
    async newPool(name) {
      await scene.rados.createPool(name, { pgNum: 1 })
      return scene.rados.openPool(name)
    },
  } as { -readonly [Key in keyof Scene]: Scene[Key] }
  beforeAll(async () => {
    ;[scene.rados, scene.other] = await Promise.all([connect(), connect()])
    await scene.rados.createPool('contract', { pgNum: 4, application: 'rados' })
  })
  let tests = 0
  beforeEach(async () => {
    const namespace = `test ${++tests}`
    scene.io = await scene.rados.openPool('contract', { namespace })
    scene.otherIo = await scene.other.openPool('contract', { namespace })
  })
  afterAll(() => Promise.all([scene.rados?.close(), scene.other?.close()]))

  objectContract(scene)
  snapshotContract(scene)
  coordinationContract(scene)
  clusterContract(scene)
}
