// An S3 client for a store in this process. Its requests run the gateway's operations with an admin's rights, without HTTP or an access key.
// A program can thus treat this cluster like any other S3 server, and bucket settings pass the same checks as a client's.

import { isBytes } from '../../base/mod.ts'
import { type OpenResponse, S3Client, type SignedRequest } from '../../s3/client/mod.ts'
import type { Owner } from '../access/accounts.ts'
import { unsigned } from '../access/signatures/version-4.ts'
import { deliverLog } from '../api/s3/logging.ts'
import { route } from '../api/s3/mod.ts'
import { S3Error, s3ErrorOf } from '../common/errors.ts'
import type { RgwRados } from '../common/rados.ts'
import { threadsOf } from '../common/threads/mod.ts'
import { Vault } from '../http/client/vault.ts'
import { newRequestId, Query } from '../http/request.ts'
import type { S3Response } from '../http/response.ts'
import { xmlDocument } from '../http/xml/mod.ts'
import type { Store } from '../service/store.ts'
import { anonymous } from '../storage/identities/users.ts'
import { MasterKeys } from '../storage/keys/master-keys.ts'
import { LogBatcher } from '../workers/logs/batcher.ts'

const region = 'us-east-1'
/** No user can have this ID. */
const NOBODY: Owner = { id: 'sepiola/migrate', displayName: 'sepiola/migrate', maxBuckets: -1, tenant: '' }

function failure(error: unknown): S3Response {
  const { code, status, message, headers } = s3ErrorOf(error)
  const Message = error instanceof S3Error ? message : String((error as Error).message)
  return { status, headers, body: xmlDocument('Error', { Code: code, Message }) }
}

function opened({ status, headers: given = {}, body = '', length }: S3Response, release: () => void): OpenResponse {
  const pairs = Object.entries({
    ...given,
    'x-amz-request-id': 'local',
    'content-length': length ?? (isBytes(body) ? body.byteLength : undefined),
  })
  // The gateway represents each byte of a header as one character.
  const headers = pairs.flatMap(([name, value]) => (value === undefined ? [] : [[name, Buffer.from(String(value), 'latin1').toString()]]))
  async function* chunks(): AsyncGenerator<Uint8Array> {
    try {
      yield* typeof body === 'string' || isBytes(body) ? [Buffer.from(body)] : body
    } finally {
      release()
    }
  }
  return { status, headers: Object.fromEntries(headers), body: chunks(), discard: release }
}

async function* chunksOf(body: SignedRequest['body']): AsyncGenerator<Uint8Array, undefined> {
  if (!isBytes(body)) yield* body
  else if (body.byteLength > 0) yield body
}

export interface LocalS3 {
  /** It names a bucket as the store does, with its tenant. */
  readonly client: S3Client
  readonly keys: MasterKeys
  stop(): Promise<void>
}

/** @param owner owns the objects that the client creates. */
export function localS3(store: Store, monitors: Pick<RgwRados, 'monCommand'>, owner = NOBODY): LocalS3 {
  const uid = owner.id
  const { env, options } = store.context
  const keys = new MasterKeys(env.random, monitors, new Vault(options), threadsOf(store.context))
  const logs = new LogBatcher(store.context, (batch) => deliverLog({ store, keys, region }, batch))

  async function exchange(request: SignedRequest): Promise<OpenResponse> {
    const { method, signal = new AbortController().signal } = request
    const [rawPath = '', search = ''] = request.target.split('?')
    const [, bucket = '', ...steps] = rawPath.split('/').map(decodeURIComponent)
    const key = steps.join('/')
    const query = new Query([...new URLSearchParams(search)])
    const headers = new Map(Object.entries({ ...request.headers, 'x-amz-request-payer': 'requester' }))
    const unread = chunksOf(request.body)
    const memory = store.memory.open()
    const perform = async (): Promise<S3Response> => {
      const { run, action } = route(method, bucket, key, query, headers)
      return run({
        ...{ method, rawPath, bucket, key, query, headers, signal, memory, store, keys, logs, region, options },
        id: newRequestId(env.random),
        user: { ...anonymous, uid, admin: true },
        owner,
        access: {
          requester: { uid, admin: true, policies: [] },
          action,
          peer: { address: '127.0.0.1', secure: true },
          isOperator: true,
          decided: false,
        },
        verified: unsigned(''),
        body: { next: async () => (await unread.next()).value, memory },
      })
    }
    return opened(
      await perform()
        .catch(failure)
        .finally(() => unread.return(undefined)),
      () => memory.close(),
    )
  }

  const client = new S3Client(
    env,
    { url: 'http://cluster', accessKey: 'local', secretKey: '', region },
    { transport: { exchange, close() {} } },
  )
  return { client, keys, stop: () => logs.stop() }
}
