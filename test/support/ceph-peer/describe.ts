// Defines a suite once for each release of Ceph. It is separate from mod.ts, because benchmarks run without Vitest.
import { afterAll, afterEach, beforeAll, describe } from 'vitest'
import { atLeast } from '../size.ts'
import { CEPH_RELEASES, type CephOptions, CephPeer, type CephRelease } from './mod.ts'

type Define = (release: CephRelease) => void

/** Defines the suite "`name` on Ceph 16" and its like. The suite of a missing release is reported as skipped. */
export function describeEachCeph(name: string, define: Define, releases = CEPH_RELEASES): void {
  for (const release of releases) describe.skipIf(release.isMissing)(`${name} on Ceph ${release.major}`, () => define(release))
}

/** For a costly suite. The release run uses each release, and the long run only the newest installed release. */
export function describeNewestCeph(name: string, define: Define): void {
  const newest = CEPH_RELEASES.findLast(({ isMissing }) => !isMissing)
  describeEachCeph(name, define, atLeast('release') || !newest ? CEPH_RELEASES : [newest])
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
