// Creates a sample for each interface that spans several RADOS objects. An existing item with a sample's name is left unchanged.
import type { ClusterLayout } from '../../../cluster/mod.ts'
import { adminUidOf } from '../../../src/datadir/layout.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { DEFAULT_POOL, Image, RBD } from '../../../src/rbd/mod.ts'
import { openStore, putObject, whereIsS3Object } from '../../../src/rgw/mod.ts'
import type { Sample } from '../../contract/follow.ts'
import type { LookupConnections } from './connections.ts'
import { withFiles } from './suggestions.ts'

const NAME = 'follow-sample'
const KEY = 'hello.txt'
const MIB = 2 ** 20
const GREETING = Buffer.from('Hello, Sepiola!\n')
/** The first and the third object: the second stays a hole. */
const WRITTEN_AT = [0, 8 * MIB]
const TIMEOUT_MS = 30_000

async function makeKey(rados: Rados, owner: string): Promise<void> {
  const store = await openStore(rados.env, rados)
  try {
    if (!(await store.buckets.find(NAME))) await store.buckets.create(NAME, owner, 0)
    await whereIsS3Object(store, NAME, KEY).catch((error) => {
      if (error?.cause?.code !== 'NoSuchKey') throw error
      return putObject(store, NAME, KEY, Buffer.alloc(5 * MIB, GREETING))
    })
  } finally {
    await store.stop()
  }
}

const makeFile = (rados: Rados, signal: AbortSignal): Promise<void> =>
  withFiles(rados, signal, async (fs) => {
    await fs.mkdir(`/${NAME}`, { recursive: true })
    const file = await fs.open(`/${NAME}/${KEY}`, 'wx')
    for (const at of WRITTEN_AT) await file.write(GREETING, 0, GREETING.length, at)
    await file.close()
  })

async function makeImage(rados: Rados): Promise<void> {
  if (!rados.osdMap.poolByName(DEFAULT_POOL)) await rados.createPool(DEFAULT_POOL, { pgNum: 8, application: 'rbd' })
  const io = await rados.openPool(DEFAULT_POOL)
  await RBD.create(io, NAME, 16 * MIB)
  const image = await Image.open(io, NAME)
  await Promise.all(WRITTEN_AT.map((at) => image.write(at, GREETING))).finally(() => image.close())
}

/** Creates samples for the interfaces that the cluster provides. */
export function makeSamples(visits: LookupConnections, { rgws, mdss, s3 }: Pick<ClusterLayout, 'rgws' | 'mdss' | 's3'>): Promise<Sample[]> {
  const made = (name: string, make: (rados: Rados, signal: AbortSignal) => Promise<void>): Promise<Sample> =>
    visits.run(name, TIMEOUT_MS, make).then(
      () => ({ name }),
      (error) => (error.code === 'EEXIST' ? { name } : { name, failure: String(error.message) }),
    )
  return Promise.all([
    ...(rgws.length > 0 ? [made(`s3://${NAME}/${KEY}`, (rados) => makeKey(rados, adminUidOf(s3)))] : []),
    ...(mdss.length > 0 ? [made(`cephfs:/${NAME}/${KEY}`, makeFile)] : []),
    made(`rbd:${DEFAULT_POOL}/${NAME}`, makeImage),
  ])
}
