// A Sepiola cluster keeps the contract of librados in both protocols. test/clients/real-ceph runs the same tests on real Ceph.
import { afterAll, beforeAll, describe } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { libradosContract } from '../../contract/librados/mod.ts'

describe.each(['sepiola', 'ceph'] as const)('librados on Sepiola with the protocol %s', (protocol) => {
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await Cluster.start({ osds: 1, rgw: 0 })
  })
  afterAll(() => cluster?.stop())
  libradosContract(() => cluster.connect({ protocol }))
})
