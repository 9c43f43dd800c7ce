// `mc admin config` changes a running MinIO. This server takes its settings at its start, so the refusal names what to set instead.

/** Each of MinIO's keys has a variable, which is named after its subsystem and its target. */
function variablesFor(subsystem: string, target: string, keys: readonly string[]): string {
  const names = [...new Set(keys)].map((key) => `MINIO_${subsystem}_${key}`.toUpperCase() + (target && `_${target}`))
  return names.join(', ')
}

function adviceFor(subsystem: string, target: string, keys: readonly string[]): string | undefined {
  if (subsystem === 'notify_webhook') {
    const variables = variablesFor(subsystem, target, ['enable', 'endpoint', ...keys.filter((key) => key === 'auth_token')])
    return `add the target to the list 'webhooks' of the server's setup file, and its events to a bucket's 'notifications', or start the server with ${variables}`
  }
  if (subsystem.startsWith('notify_'))
    return "the only kind of target is a webhook, which the list 'webhooks' of the server's setup file declares"
  if (subsystem === 'identity_openid')
    return `start the server with ${variablesFor(subsystem, target, ['config_url', 'client_id', ...keys])}`
  if (subsystem === 'region' || (subsystem === 'site' && keys.includes('region'))) return 'start the server with MINIO_SITE_REGION'
  if (subsystem === 'api' && keys.includes('cors_allow_origin'))
    return "start the server with MINIO_API_CORS_ALLOW_ORIGIN, or give a bucket the field 'cors' in the server's setup file"
  return undefined
}

/** @param argv the whole command line. The error omits its values, which may be secret. */
export function configRefusal(argv: readonly string[]): Error {
  const [, , verb = '', , ...words] = argv.slice(argv.indexOf('admin')).filter((word) => !word.startsWith('-'))
  const [first = '', ...settings] = words.join(' ').split(' ')
  const [subsystem = '', target = ''] = first.split(':')
  const keys = settings.flatMap((setting) => /^([a-z_]+)=/.exec(setting)?.[1] ?? [])
  const advice =
    adviceFor(subsystem, target, keys) ??
    "the server takes its settings from variables, which 'sepiola help server' lists, and from its setup file"
  return new Error(`'${`mc admin config ${verb}`.trim()}' is not supported by Sepiola: ${advice}`)
}
