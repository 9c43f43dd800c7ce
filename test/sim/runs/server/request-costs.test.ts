// What a lone client's small requests cost on a server, in virtual time: RADOS round trips and syncs until the response, and the syncs that
// follow in the background. The client pauses between its requests, so no writer session is open.
import { expect, test, vi } from 'vitest'
import { Links } from '../../../../src/librados/objecter/links.ts'
import { Objecter } from '../../../../src/librados/objecter/objecter.ts'
import { BUCKET_TTL_MS } from '../../../../src/rgw/storage/buckets/buckets.ts'
import { type Answer, runOnServer, SERVER } from './server.ts'

type Cost = readonly [roundTrips: number, operations: number, syncs: number]
/** VERSION stands for the ID that the latest response has named. Writes are linked in a finalized cluster with one OSD. */
const COSTS: readonly (readonly [what: string, request: string, status: number, linked: Cost, unlinked: Cost])[] = [
  ['a new key', 'PUT /plain/a', 200, [1, 2, 1], [2, 2, 2]],
  ['an existing key', 'PUT /plain/a', 200, [1, 2, 1], [2, 2, 2]],
  ['an object', 'GET /plain/a', 200, [1, 1, 0], [1, 1, 0]],
  ['an object', 'HEAD /plain/a', 200, [1, 1, 0], [1, 1, 0]],
  ['a missing key', 'GET /plain/b', 404, [1, 1, 0], [1, 1, 0]],
  ['a missing key', 'HEAD /plain/b', 404, [1, 1, 0], [1, 1, 0]],
  ['an object', 'DELETE /plain/a', 204, [1, 2, 1], [2, 2, 2]],
  ['a missing key', 'DELETE /plain/a', 204, [1, 2, 1], [2, 2, 1]],
  ['a new key', 'PUT /versioned/a', 200, [2, 5, 1], [3, 5, 3]],
  ['a key that was written recently', 'PUT /versioned/a', 200, [1, 3, 1], [3, 5, 3]],
  ['the latest version', 'GET /versioned/a', 200, [2, 2, 0], [2, 2, 0]],
  ['the latest version', 'HEAD /versioned/a', 200, [2, 2, 0], [2, 2, 0]],
  ['a version', 'GET /versioned/a?versionId=VERSION', 200, [1, 2, 0], [1, 2, 0]],
  ['a missing key', 'GET /versioned/b', 404, [2, 2, 0], [2, 2, 0]],
  ['a version', 'DELETE /versioned/a?versionId=VERSION', 204, [3, 6, 1], [5, 5, 3]],
  ['a key with versions', 'PUT /versioned/a', 200, [2, 4, 1], [3, 4, 3]],
  ['a new delete marker', 'DELETE /versioned/a', 204, [1, 2, 1], [2, 2, 2]],
  ['a deleted key', 'GET /versioned/a', 404, [1, 1, 0], [1, 1, 0]],
  ['a delete marker', 'DELETE /versioned/a?versionId=VERSION', 204, [2, 4, 1], [4, 4, 3]],
]
const BODY = new Uint8Array(4096)
const STREAM = 100

/** Counts the RADOS operations of all clients. Operations that are in flight together count as one round trip. */
function countOperations(): { roundTrips: number; operations: number } {
  const counts = { roundTrips: 0, operations: 0 }
  const { submit } = Objecter.prototype
  vi.spyOn(Objecter.prototype, 'submit').mockImplementation(function (this: Objecter, request) {
    // The live view looks for followers beside the requests.
    if (request.target.name === 'trace') return submit.call(this, request)
    const depth = counts.roundTrips + 1
    counts.operations++
    return submit.call(this, request).finally(() => (counts.roundTrips = Math.max(counts.roundTrips, depth)))
  })
  return counts
}

test.each([true, false])("a lone client's small requests take the listed round trips and syncs (linked writes: %s)", async (isLinked) => {
  vi.restoreAllMocks()
  if (!isLinked) vi.spyOn(Links.prototype, 'useMap').mockReturnValue()
  const counts = Object.assign(countOperations(), { syncs: 0 })
  const costs: string[] = []
  const syncsInStream: Record<string, number> = {}
  const report = await runOnServer({}, async (server, { world }) => {
    await server.create()
    const send = (request: string): Promise<Answer> => {
      const [method = '', url = ''] = request.split(' ')
      return server.request(method, url, method === 'PUT' ? BODY : undefined)
    }
    for (const bucket of ['/plain', '/versioned']) await server.request('PUT', bucket)
    const enabled = Buffer.from('<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
    await server.request('PUT', '/versioned?versioning=', enabled)
    await send('PUT /versioned/first')
    world.machine(SERVER).syncError = () => void counts.syncs++

    let version = ''
    for (const [what, request] of COSTS) {
      // The background work ends, and other requests then load the cached records of the user and the bucket.
      await world.sleep(BUCKET_TTL_MS + 100)
      await server.inside('the quotas', ({ rgw }) => rgw.store.users.byUid('admin'))
      await send(`HEAD /${request.split('/')[1]}`)
      Object.assign(counts, { roundTrips: 0, operations: 0, syncs: 0 })
      const { status, headers } = await send(request.replace('VERSION', version))
      costs.push(`${request}, ${what}: ${status} ${[counts.roundTrips, counts.operations, counts.syncs]}`)
      version = String(headers['x-amz-version-id'] ?? version)
    }

    if (!isLinked) return
    for (const request of ['PUT /plain/N', 'DELETE /plain/N', 'PUT /versioned/N', 'PUT /versioned/a', 'DELETE /versioned/N']) {
      counts.syncs = 0
      for (let n = 0; n < STREAM; n++) await send(request.replace('N', String(n)))
      await world.sleep(BUCKET_TTL_MS)
      syncsInStream[request] = counts.syncs / STREAM
    }
  })
  expect(report).toBe('')
  expect(costs).toEqual(
    COSTS.map(([what, request, status, linked, unlinked]) => `${request}, ${what}: ${status} ${isLinked ? linked : unlinked}`),
  )
  for (const [request, syncs] of Object.entries(syncsInStream)) expect(syncs, `${request}, with its background work`).toBeLessThan(1.25)
})
