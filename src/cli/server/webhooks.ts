// Reads MinIO's variables for the webhooks of bucket notifications and of the audit log.
import type { ClusterOptions } from '../../../cluster/mod.ts'
import { UsageError } from '../common/io.ts'
import type { Variable, Variables } from './variables.ts'

interface Target {
  readonly webhook: { readonly id: string; readonly endpoint: string; readonly authToken: string | undefined }
  /** Returns another of the target's variables. */
  find(part: string): Variable | undefined
}

/** As in MinIO, a target exists only if its ENABLE variable is on. @param accepted further variables that cause no warning. */
function targetsIn(variables: Variables, family: string, accepted: readonly string[], warnings: string[]): Target[] {
  const suffixes = new Set(['ENABLE', 'ENDPOINT'].flatMap((part) => variables.suffixesOf(`${family}_${part}`)))
  return [...suffixes]
    .filter((suffix) => /^(_.+)?$/.test(suffix))
    .flatMap((suffix) => {
      const name = (part: string): string => `${family}_${part}${suffix}`
      const find = (part: string): Variable | undefined => variables.find(name(part))
      const isOn = variables.isOn(name('ENABLE'))
      const endpoint = find('ENDPOINT')
      const authToken = find('AUTH_TOKEN')?.value
      accepted.forEach(find)
      if (isOn === undefined) warnings.push(`${endpoint?.name} has no effect: set MINIO_${name('ENABLE')}=on to enable the target`)
      if (!isOn) return []
      if (!endpoint) throw new UsageError(`a webhook target is enabled but has no URL: set MINIO_${name('ENDPOINT')}`)
      return [{ webhook: { id: suffix.slice(1) || '_', endpoint: endpoint.value, authToken }, find }]
    })
}

/** QUEUE_DIR is unnecessary, because undelivered events are always queued durably, in the cluster. */
export const webhooksIn = (variables: Variables, warnings: string[]): NonNullable<ClusterOptions['s3Webhooks']> =>
  targetsIn(variables, 'NOTIFY_WEBHOOK', ['QUEUE_DIR', 'COMMENT'], warnings).map(({ webhook }) => webhook)

function sizeOf(variable: Variable | undefined): number | undefined {
  if (!variable) return undefined
  if (/^[1-9]\d{0,8}$/.test(variable.value)) return Number(variable.value)
  throw new UsageError(`invalid value '${variable.value}' for ${variable.name}: expected a positive integer`)
}

export const auditWebhooksIn = (variables: Variables, warnings: string[]): NonNullable<ClusterOptions['s3AuditWebhooks']> =>
  targetsIn(variables, 'AUDIT_WEBHOOK', ['QUEUE_SIZE', 'BATCH_SIZE', 'COMMENT'], warnings).map(({ webhook, find }) => ({
    ...webhook,
    queueSize: sizeOf(find('QUEUE_SIZE')),
    batchSize: sizeOf(find('BATCH_SIZE')),
  }))
