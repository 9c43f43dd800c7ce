// Turns a session into the caller of an administrative call. An S3 user calls as itself, and an administrator as the root user.
import { adminUidOf } from '../../../src/datadir/layout.ts'
import { S3Error } from '../../../src/rgw/common/errors.ts'
import { type AdminCall, ServiceError } from '../../../src/rgw/for-dashboard.ts'
import type { Store } from '../../../src/rgw/mod.ts'
import { AdminRefusal } from '../../../src/rgw/service/identities/permissions/minio.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError } from '../http/route.ts'
import { userOf } from '../s3/sign-in.ts'
import { withStore } from '../s3/store.ts'

async function rootOf(host: ClusterHost, store: Store): Promise<Pick<AdminCall, 'user' | 'requester'>> {
  const user = await store.users.info(adminUidOf(host.layout().s3))
  return { user, requester: await store.requesters.ofUser(user) }
}

function rethrowForHttp(error: unknown): never {
  if (!(error instanceof ServiceError || error instanceof S3Error)) throw error
  throw new HttpError(error.status, error instanceof AdminRefusal ? error.detail : error.message)
}

/** The caller's policies are read for each call, so a revoked permission ends immediately. @throws HttpError. */
export function withCaller<T>(host: ClusterHost, call: Call, work: (caller: AdminCall) => T | Promise<T>): Promise<T> {
  async function run(store: Store): Promise<T> {
    const { user, requester } = await (call.userKey ? userOf(store, call.userKey) : rootOf(host, store))
    const { accessKeyId: accessKey } = call.userKey ?? host.layout().s3
    const request = { id: '', headers: new Map(), region: '', query: [], body: new Uint8Array(0), keyOwner: undefined }
    return work({ ...request, user, requester, accessKey, peer: call.client, store, grant: undefined })
  }
  return withStore(host, run, call.party).catch(rethrowForHttp)
}
