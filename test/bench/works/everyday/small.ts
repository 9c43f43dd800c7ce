// Small objects: the requests of a single client, versioned PUTs, and DeleteObjects.
import assert from 'node:assert/strict'
import { elementsOf } from '../../../support/plain-s3.ts'
import { isSepiola } from '../../sides/side.ts'
import type { SingleServer } from '../../sides/single-server.ts'
import { traced, tracedCalls } from '../../system-calls.ts'
import { BUCKET, type KeySet, keyOf, pathOf, prepareLoad, send } from '../s3-requests.ts'
import { everyday, newBucket, newKeys, rateOf, SMALL_BYTES, sendXml, speedOf, storedKeys } from './load.ts'

/** More than a server stores in a second, so that the time ends a load. */
const PUTS_PER_SECOND_MAX = 20_000
const READ_KEYS = 300
const TRACED_PUTS = 300
const DELETED_KEYS = 1000

const oneGet = everyday(['one-get'], async (server, { seconds }) => {
  const set = await storedKeys(server, READ_KEYS, SMALL_BYTES)
  return { 'one-get': () => rateOf(server, 'get', set, seconds, 1) }
})

const onePut = everyday(['one-put'], async (server, { seconds }) => ({
  'one-put': () => rateOf(server, 'put', newKeys(seconds * PUTS_PER_SECOND_MAX, SMALL_BYTES), seconds, 1),
}))

/** Gives `load` new keys in a new bucket with versioning. */
async function withVersions<T>(server: SingleServer, keys: number, load: (set: KeySet) => Promise<T>): Promise<T> {
  const set = newKeys(keys, SMALL_BYTES, await newBucket(server))
  await sendXml(server, 'PUT', `/${set.bucket}?versioning=`, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
  const result = await load(set)
  const { headers } = await send(server.s3, 'HEAD', pathOf(set, 0))
  assert.notEqual(headers['x-amz-version-id'] ?? 'null', 'null', 'the object has no version')
  return result
}

const versionedPut = (clients: 1 | 16) =>
  everyday<string>([`versioned-${clients}`], async (server, { seconds }) => ({
    [`versioned-${clients}`]: () =>
      withVersions(server, seconds * PUTS_PER_SECOND_MAX, (set) => rateOf(server, 'put', set, seconds, clients)),
  }))

/** Only Sepiola's syncs are counted, because MinIO also syncs by writing with `O_DSYNC`. */
export const versionedSyncs = everyday(
  ['versioned-syncs'],
  async (server) => ({
    'versioned-syncs': () =>
      withVersions(server, TRACED_PUTS, async (set) => {
        const load = await prepareLoad(server.s3, 'put', set, 0, 1)
        const count = async (): Promise<number> => {
          const before = tracedCalls()
          await load()
          return tracedCalls() - before
        }
        return { value: (await traced([...server.pids.values()], count, 'fsync,fdatasync')) / TRACED_PUTS }
      }),
  }),
  { needs: { 'versioned-syncs': 'strace' }, appliesTo: isSepiola },
)

export const deleteObjects = everyday(['delete-1000'], async (server) => {
  const set = await storedKeys(server, DELETED_KEYS, SMALL_BYTES)
  const objects = Array.from({ length: set.keys }, (_, n) => `<Object><Key>${keyOf(set, n)}</Key></Object>`)
  async function deleteAll(): Promise<void> {
    const { body } = await sendXml(server, 'POST', `/${BUCKET}?delete=`, `<Delete>${objects.join('')}</Delete>`)
    assert.equal(elementsOf(body, 'Deleted').length, set.keys, 'DeleteObjects reports another number of keys')
  }
  return {
    async 'delete-1000'() {
      const speed = await speedOf(server, set.keys, deleteAll, process.pid)
      const { body } = await send(server.s3, 'GET', `/${BUCKET}?list-type=2&prefix=${set.prefix}`)
      assert.deepEqual(elementsOf(body, 'Key'), [], 'deleted keys are still listed')
      return speed
    },
  }
})

export const oneClientWorks = [oneGet, onePut, versionedPut(1)]
export const versionedPuts = versionedPut(16)
