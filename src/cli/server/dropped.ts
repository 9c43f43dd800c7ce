// A server takes its settings from the flags and variables of each start, so a restart in another shell drops them. These warnings name
// the dropped settings that protect data or access.
import type { ClusterOptions } from '../../../cluster/mod.ts'
import type { S3Settings } from '../../datadir/layout.ts'
import { setVariables } from '../../env/node/mod.ts'
import { locationOf } from '../../mon/core/backups/settings.ts'
import type { ScheduleSettings } from '../../mon/types.ts'
import { variablesOf } from './backups.ts'

/** A webhook of a setup file comes and goes with that file. */
type Webhooks = readonly { readonly id: string; readonly isFromSetup?: boolean }[]
/** The table of settings saves these without a field in S3Settings. */
type SavedSettings = S3Settings & { readonly auditWebhooks?: Webhooks }

const warning = (what: string, effect: string, remedy: string): string =>
  `the previous start had ${what}, but this start does not, so ${effect}. To keep it, ${remedy}, and restart the server`

export const droppedSchedule = (settings: ScheduleSettings): string =>
  [
    warning(
      `a backup schedule for ${locationOf(settings.target)}`,
      'the server makes no more backups there',
      'set its variables as the next line shows',
    ),
    ...setVariables(variablesOf(settings)),
  ].join('\n  ')

function droppedWebhooks(family: string, what: string, effect: string, saved: Webhooks = [], given: Webhooks = []): string[] {
  return saved
    .filter(({ id, isFromSetup }) => !isFromSetup && !given.some((one) => one.id === id))
    .map(({ id }) => {
      const [name, suffix] = id === '_' ? ['', ''] : [` ${id}`, `_${id}`]
      return warning(what + name, effect, `set MINIO_${family}_ENABLE${suffix}=on and MINIO_${family}_ENDPOINT${suffix}`)
    })
}

/** Returns a warning for each setting in cluster.json that the options of this start remove. */
export function droppedSettings(saved: SavedSettings, options: ClusterOptions): string[] {
  const warnings = [
    ...droppedWebhooks('NOTIFY_WEBHOOK', 'the notification webhook', 'it receives no events', saved.webhooks, options.s3Webhooks),
    ...droppedWebhooks('AUDIT_WEBHOOK', 'the audit webhook', 'it receives no records', saved.auditWebhooks, options.s3AuditWebhooks),
  ]
  const add = (...parts: Parameters<typeof warning>): void => void warnings.push(warning(...parts))
  if (saved.tls && !options.s3Tls) add('HTTPS', 'the server uses plain HTTP', 'pass --certs-dir')
  if ((saved.openId?.length ?? 0) > (options.openId?.length ?? 0))
    for (const { configUrl, clientId } of saved.openId ?? [])
      if (!options.openId?.some((one) => one.configUrl === configUrl && one.clientId === clientId))
        add(
          `single sign-on with the client ${clientId}`,
          'its users cannot sign in',
          'set MINIO_IDENTITY_OPENID_CONFIG_URL and the other variables of its provider',
        )
  if (saved.setupFile && !options.setup)
    add(`the setup file ${saved.setupFile}`, 'the file is not applied, and its webhooks are off', 'pass --setup or set SEPIOLA_SETUP_FILE')
  if (saved.trustedProxies?.length && !options.trustedProxies?.length)
    add('a list of trusted proxies', "policies and logs see a proxy's address instead of the client's", 'set SEPIOLA_TRUSTED_PROXIES')
  const isOpen = (origins: readonly string[] | undefined): boolean => origins?.includes('*') === true
  if (saved.corsOrigins && !isOpen(saved.corsOrigins) && isOpen(options.s3CorsOrigins))
    add('a list of CORS origins', 'buckets without CORS rules allow every origin', 'set MINIO_API_CORS_ALLOW_ORIGIN')
  return warnings
}
