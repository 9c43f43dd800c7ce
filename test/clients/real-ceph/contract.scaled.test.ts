// Real Ceph keeps the contract of librados.
import { Rados } from '../../../src/librados/mod.ts'
import { libradosContract } from '../../contract/librados/mod.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'

describeEachCeph('librados', (release) => {
  const ceph = useCeph(release, { store: 'bluestore', manager: true })
  libradosContract(() => Rados.connect({ conf: ceph().conf }))
})
