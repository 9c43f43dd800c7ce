// Before authentication, a session's key selects the tenant whose CORS rules apply.
import { expect, test, vi } from 'vitest'
import { SepiolaError } from '../../../../src/base/mod.ts'
import type { ParsedRequest } from '../../../../src/rgw/http/request.ts'
import { claimedTenant } from '../../../../src/rgw/service/callers/claimed-bucket.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { openTestStore } from '../harness.ts'

test('a refused session has no tenant, and an outage is not taken for a refusal', async ({ onTestFinished }) => {
  const store = await openTestStore(new MemoryRados())
  onTestFinished(() => store.stop())
  await store.users.create({ uid: 'acme$bob', displayName: 'Bob' })
  async function tenantOfSession(expiresMs: number): Promise<string> {
    const { accessKey, token } = await store.sessions.issue({ uid: 'acme$bob', expiresMs })
    const form = new Map(Object.entries({ awsaccesskeyid: accessKey, 'x-amz-security-token': token }))
    return claimedTenant(store, {} as ParsedRequest, form)
  }
  const later = Date.now() + 3_600_000
  expect([await tenantOfSession(later), await tenantOfSession(0)]).toEqual(['acme', ''])
  vi.spyOn(store.users, 'byUid').mockRejectedValue(new SepiolaError('EIO', 'the record is unreadable'))
  await expect(tenantOfSession(later)).rejects.toThrow('unreadable')
})
