// The handlers of `sepiola replication ...`.
import { textOf, UsageError } from '../../base/mod.ts'
import type { Store } from '../../rgw/mod.ts'
import {
  addTarget,
  listTargets,
  modifyTarget,
  removeTarget,
  replicationFailures,
  replicationStatus,
  resyncBucket,
  retryReplication,
  type TargetSettings,
} from '../../rgw/service/admin/mod.ts'
import type { CliIo } from '../common/io.ts'
import type { ParsedFlags } from './flags.ts'
import type { Command } from './usage.ts'

type Handler = (store: Store, given: ParsedFlags, io: CliIo) => Promise<unknown>

const FAILURES_MAX = 1000

async function settingsOf(given: ParsedFlags, io: CliIo): Promise<TargetSettings> {
  const [endpoint, accessKey, secretKey, region, type] = ['endpoint', 'access-key', 'secret-key', 'region', 'type'].map(given.get)
  const [secretFile, caFile] = ['secret-key-file', 'ca-file'].map(given.get)
  if (secretKey !== undefined && secretFile !== undefined) throw new UsageError('--secret-key cannot be used with --secret-key-file')
  const read = async (path: string | undefined): Promise<string | undefined> =>
    path === undefined ? undefined : textOf(await io.readFile(path)).trim()
  return { endpoint, accessKey, secretKey: secretKey ?? (await read(secretFile)), region, type, ca: await read(caFile) }
}

export const replication = {
  'replication target add': async (store, given, io) => {
    const settings = await settingsOf(given, io)
    if (settings.secretKey === undefined) throw new UsageError('--secret-key-file or --secret-key is required')
    return addTarget(store, given.must('target'), given.get('account-id') ?? given.must('uid'), settings)
  },
  'replication target modify': async (store, given, io) => modifyTarget(store, given.must('target'), await settingsOf(given, io)),
  'replication target list': (store) => listTargets(store),
  'replication target rm': (store, given) => removeTarget(store, given.must('target')),
  'replication status': (store, given) => replicationStatus(store, given.get('bucket'), given.number('max-entries')),
  'replication failures': (store, given) => replicationFailures(store, given.must('bucket'), given.number('max-entries') ?? FAILURES_MAX),
  'replication retry': (store, given) => retryReplication(store, given.must('bucket')),
  'replication resync': (store, given) => resyncBucket(store, given.must('bucket')),
} satisfies Partial<Record<Command, Handler>>
