// Images that Sepiola's library and Ceph's librbd share on a Sepiola cluster.
import { afterAll, beforeAll, describe } from 'vitest'
import { Rados } from '../../src/librados/mod.ts'
import { hostOfSepiola } from '../support/ceph-host.ts'
import { lacks } from '../support/ceph-programs.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { lacksLibrbd } from '../support/librbd.ts'
import { UpCluster } from '../support/program.ts'
import { defineSharedImages } from '../support/shared-images.ts'
import { SOUND_OSDS } from '../support/size.ts'

describe.skipIf((await lacks('rbd', 'qemu-io')) || (await lacksLibrbd()))('shared images', () => {
  let cluster: UpCluster
  let rados: Rados
  beforeAll(async () => {
    cluster = await UpCluster.start(['--mons', '1', ...SOUND_OSDS, '--rgw', '0', '--mds', '0', '--store', 'memory'], commandsInside)
    rados = await Rados.connect({ dir: cluster.dir })
    for (const pool of ['rbd', 'data']) await rados.createPool(pool, { pgNum: 4 })
  })
  afterAll(async () => {
    await rados?.close()
    await cluster?.stop()
  })
  defineSharedImages('sepiola', () => ({ host: hostOfSepiola(cluster), rados }))
})
