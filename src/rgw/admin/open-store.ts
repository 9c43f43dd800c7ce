// The gateway's store without a gateway, for the command line, and S3's errors as commands tell them.
import { type ErrorCode, Options, SepiolaError, silentLogger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { defaultLimits } from '../bucket/context.ts'
import { type S3Code, S3Error } from '../common/errors.ts'
import { ensurePools, type RgwRados } from '../common/rados.ts'
import { Store } from '../store.ts'

/** The store over a connection. It collects no garbage by itself; `stop` completes the index. */
export async function openStore(env: Pick<Env, 'clock' | 'timers' | 'random'>, rados: RgwRados): Promise<Store> {
  const store = new Store({ env, pools: await ensurePools(rados), options: new Options(), log: silentLogger, limits: defaultLimits })
  await store.checkZone()
  return store
}

const codes: Partial<Record<S3Code, ErrorCode>> = {
  NoSuchBucket: 'ENOENT',
  NoSuchKey: 'ENOENT',
  NoSuchUpload: 'ENOENT',
  NoSuchVersion: 'ENOENT',
  BucketNotEmpty: 'ENOTEMPTY',
  AccessDenied: 'EACCES',
  BucketAlreadyExists: 'EEXIST',
  OperationAborted: 'EAGAIN',
  SlowDown: 'EAGAIN',
}

/** @throws SepiolaError in place of S3Error. */
export async function inBucket<T>(bucket: string, act: () => Promise<T>, key = ''): Promise<T> {
  try {
    return await act()
  } catch (error) {
    if (!(error instanceof S3Error)) throw error
    const { code, message } = error
    const texts: Partial<Record<S3Code, string>> = {
      NoSuchBucket: `there is no bucket '${bucket}'`,
      NoSuchKey: `bucket '${bucket}' has no object '${key}'`,
      BucketAlreadyExists: `there is a bucket '${error.fields['BucketName']}' already`,
    }
    throw new SepiolaError(codes[code] ?? 'EINVAL', texts[code] ?? message, { cause: error })
  }
}
