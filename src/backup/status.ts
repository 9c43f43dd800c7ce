// The result of the latest backup to each repository. The monitors store it, so the dashboard can show it without the passphrase.
import { errorCodeOf, fromUtf8, isoStamp, SepiolaError } from '../base/mod.ts'
import type { Rados } from '../librados/mod.ts'
import { absent } from './errors.ts'
import type { BackupStatus } from './status-type.ts'

const PREFIX = 'backup/status/'

/** Runs a `config-key` command. @returns its output. @throws SepiolaError. */
export async function configKey(rados: Pick<Rados, 'monCommand'>, verb: string, key?: string, val?: string): Promise<string> {
  const { rc, outs, out } = await rados.monCommand({ prefix: `config-key ${verb}`, key, val })
  if (rc < 0) throw new SepiolaError(errorCodeOf(rc), `'config-key ${verb} ${key ?? ''}' failed: ${outs}; backups need the admin key`)
  return fromUtf8(out)
}

function parseStatus(text: string | undefined): BackupStatus | undefined {
  try {
    const status = JSON.parse(text ?? '')
    return typeof status.target === 'string' ? status : undefined
  } catch {
    // An administrator can set the key to anything.
    return undefined
  }
}

export async function updateStatus(rados: Rados, change: BackupStatus): Promise<void> {
  const key = PREFIX + change.repository
  await configKey(rados, 'set', key, JSON.stringify({ ...parseStatus(await absent(configKey(rados, 'get', key))), ...change }))
}

export const forgetStatus = (rados: Rados, { repository }: BackupStatus): Promise<unknown> => configKey(rados, 'rm', PREFIX + repository)

/** Records an attempt that failed before it had opened and locked its repository, if the cluster has used the target before. */
export async function recordFailure(rados: Rados, target: string, error: Error): Promise<void> {
  const known = (await backupStatuses(rados)).filter((status) => status.target === target)
  const last = known.sort((a, b) => (a.attempted < b.attempted ? -1 : 1)).at(-1)
  if (last) await updateStatus(rados, { ...last, ...failureOf(error), attempted: isoStamp(rados.env.clock.now()) })
}
export const failureOf = (error: unknown) => ({ state: 'failed', error: String((error as Error).message).slice(0, 1000) }) as const

export async function backupStatuses(rados: Pick<Rados, 'monCommand'>): Promise<BackupStatus[]> {
  const keys = (JSON.parse(await configKey(rados, 'ls')) as string[]).filter((key) => key.startsWith(PREFIX))
  const values = await Promise.all(keys.map((key) => absent(configKey(rados, 'get', key))))
  return values.flatMap((text) => parseStatus(text) ?? [])
}
