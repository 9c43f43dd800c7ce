// Defines a suite once for each release of Ceph. It is separate from mod.ts, because benchmarks run without Vitest.
import { afterAll, afterEach, beforeAll, describe } from 'vitest'
import { atLeast } from '../size.ts'
import { CEPH_RELEASES, type CephOptions, CephPeer, type CephRelease } from './mod.ts'
import { NEWEST_CEPH } from './releases.ts'

/**
 * Defines the suite "`name` on Ceph 16" and its like. The release run has each release, and the long run only the newest installed release.
 * The suite of a missing release is reported as skipped.
 */
export function describeEachCeph(name: string, define: (release: CephRelease) => void): void {
  for (const release of atLeast('release') ? CEPH_RELEASES : [NEWEST_CEPH])
    describe.skipIf(release.isMissing)(`${name} on Ceph ${release.major}`, () => define(release))
}

/** Runs a cluster for the tests of the current suite, and fails a test after which a daemon has crashed. */
export function useCeph(release: CephRelease, options?: CephOptions): () => CephPeer {
  let ceph: CephPeer | undefined
  beforeAll(async () => {
    ceph = await CephPeer.start(release, options)
  })
  afterEach(() => ceph?.assertNoCrash())
  afterAll(() => ceph?.stop())
  return () => {
    if (!ceph) throw new Error('the cluster runs only during the hooks and tests of its suite')
    return ceph
  }
}
