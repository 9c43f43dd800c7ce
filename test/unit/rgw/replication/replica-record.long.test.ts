// The bytes that two clusters must agree on.
import { expect, test } from 'vitest'
import { encodeReplica, readReplica } from '../../../../src/rgw/workers/replication/replica-record.ts'

const replica = { versionId: 'v', mtimeMs: 5, hasData: true, size: 2, etag: 'e', parts: [{ size: 2 }], lock: { legalHold: true } }
const GOLDEN = '00000018080110011a0176200530013802420165520210025a021801'

test('a replica record has its golden bytes, and is read wherever the body is cut', async () => {
  expect(encodeReplica(replica).toString('hex')).toBe(GOLDEN)
  const body = Buffer.concat([Buffer.from(GOLDEN, 'hex'), Buffer.from('ab')])
  for (let cut = 1; cut < body.length; cut++) {
    const chunks = [body.subarray(0, cut), body.subarray(cut)]
    const read = await readReplica({ next: async () => chunks.shift() })
    expect([read.replica, Buffer.concat(await Array.fromAsync(read.data)).toString()]).toMatchObject([replica, 'ab'])
  }
})
