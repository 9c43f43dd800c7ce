// A variant runs some of the gateway's test files in other surroundings: for another kind of owner, or with their objects on a real cluster.
// It passes the surroundings in environment variables. The long and release runs have selections, and a campaign has all files.
import { join } from 'node:path'
import { CEPH_RELEASES, type CephRelease, NEWEST_CEPH } from '../support/ceph-peer/releases.ts'
import { useReservedPorts } from '../support/ports.ts'
import type { BySize, Size } from '../support/size.ts'
import { KINDS, type KindName, kindNamed } from '../unit/rgw/owners/kinds.ts'
import { testFiles } from './places.ts'

/** What a variant's files run in. */
export interface Surroundings {
  readonly variables: Readonly<Record<string, string>>
  /** Checks the surroundings after the last file, and removes them. */
  close?(): Promise<void>
}

export interface Variant {
  readonly name: string
  readonly files: BySize<readonly string[]>
  /** Whether this machine lacks a program that the variant needs. */
  readonly isMissing?: boolean
  open(): Promise<Surroundings>
}

const FOLDER = 'test/unit/rgw/'
const filesNamed = (...names: string[]): string[] => names.map((name) => `${FOLDER}${name}.test.ts`)

/** The features in which the owner or the tenant matters most. */
const OWNERS_SELECTION = filesNamed('s3/cors', 's3/website', 's3/logging', 'post/post', 'swift/auth', 'events/events')
const OWNERS_FILES = [
  ...OWNERS_SELECTION,
  ...filesNamed('s3/s3', 's3/object-lock', 's3/encryption', 'lifecycle/lifecycle', 'select/operation', 'events/ceph-extensions'),
  ...filesNamed('swift/containers', 'swift/objects', 'swift/rules', 'swift/versions', 'swift/same-guards'),
  ...filesNamed('replication/replication.long', 'usage/quotas'),
]
/** The first run in which a kind has all files. These kinds cover an account, a tenant and a foreign caller. */
const MAIN_KINDS: { readonly [kind in KindName]?: Size } = {
  "an account's IAM user": 'long',
  'a user in a tenant': 'release',
  'a caller from another account': 'release',
}

function asOwner(kind: KindName): Variant {
  // A guest cannot configure replication, as owners/boundaries.test.ts shows.
  const all = OWNERS_FILES.filter((file) => !(kindNamed(kind).isGuest && file.includes('/replication/')))
  const firstRun = MAIN_KINDS[kind]
  return {
    name: `as ${kind}`,
    files: firstRun ? { [firstRun]: all } : { release: OWNERS_SELECTION, campaign: all },
    open: async () => ({ variables: { SEPIOLA_TEST_OWNER: kind } }),
  }
}

/** Together, these files write every kind of record. */
const STORAGE_SELECTION = filesNamed(
  's3/s3',
  'bucket/versions',
  'events/events',
  'iam/entities',
  'lifecycle/lifecycle',
  'usage/log',
  'usage/sums',
)
/** These files test parsers, or measure the gateway's memory. */
const WITHOUT_STORAGE = /^test\/unit\/rgw\/(xml|signatures|select\/(formats|sql)|common\/memory)/
const STORAGE_FILES = testFiles().filter((file) => file.startsWith(FOLDER) && !WITHOUT_STORAGE.test(file))

/** The surroundings of files that store their objects in the cluster of `conf`. */
function onCluster(conf: string, stop: () => Promise<void>): Surroundings {
  async function expectPoolOfTests(): Promise<void> {
    const { Rados } = await import('../../src/librados/mod.ts')
    await using rados = await Rados.connect({ conf, protocol: 'ceph' })
    if (!rados.listPools().some(({ name }) => name.startsWith('s3-tests-'))) throw new Error('the tests have not used the cluster')
  }
  return { variables: { SEPIOLA_TEST_CEPH_CONF: conf }, close: () => expectPoolOfTests().finally(stop) }
}

function onCeph(release: CephRelease): Variant {
  return {
    name: `on Ceph ${release.major}`,
    files: { [release === NEWEST_CEPH ? 'long' : 'release']: STORAGE_SELECTION, campaign: STORAGE_FILES },
    isMissing: release.isMissing,
    async open() {
      await useReservedPorts()
      const { CephPeer } = await import('../support/ceph-peer/mod.ts')
      // The OSD refuses every call of an object class, which shows that the gateway needs none.
      const ceph = await CephPeer.start(release, { settings: { osd_class_load_list: 'none' } })
      return onCluster(ceph.conf, async () => {
        try {
          ceph.assertNoCrash()
        } finally {
          await ceph.stop()
        }
      })
    },
  }
}

const onSepiola: Variant = {
  name: "on Sepiola through Ceph's protocol",
  files: { release: STORAGE_SELECTION, campaign: STORAGE_FILES },
  async open() {
    await useReservedPorts()
    const { UpCluster } = await import('../support/program.ts')
    const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--store', 'memory'])
    return onCluster(join(cluster.dir, 'ceph.conf'), () => cluster.stop())
  },
}

/** Without a variant, the files run as an admin and on pools in memory. */
export const VARIANTS: readonly Variant[] = [
  ...(Object.keys(KINDS) as KindName[]).filter((kind) => kind !== 'an admin').map(asOwner),
  ...CEPH_RELEASES.map(onCeph),
  onSepiola,
]
