// The parts that the lines of `sepiola activity` and `sepiola trace` share. Every text of a client is made printable.
import type { RequestSummary } from '../../rgw/for-request-log.ts'
import { printable } from '../common/text.ts'

type Described = Partial<
  Pick<RequestSummary, 'user' | 'accessKey' | 'address' | 'viaConsole' | 'bucket' | 'key' | 'names' | 'error' | 'reason'>
>

export const isoTime = (ms: number): string => new Date(ms).toISOString()

export function senderText({ user, accessKey, address, viaConsole }: Described): string {
  const key = accessKey && accessKey !== user ? `key ${accessKey}` : ''
  const who = user && key ? `${user} (${key})` : (user ?? (key || '-'))
  return [printable(who), address && `from ${address}`, viaConsole && 'in the dashboard'].filter(Boolean).join(' ')
}

export function subjectText({ bucket, key, names = {} }: Described): string {
  const place = bucket === undefined ? [] : [key === undefined ? bucket : `${bucket}/${key}`]
  const others = Object.entries(names).flatMap(([name, value]) => (name === 'bucket' && bucket ? [] : `${name}=${value}`))
  return [...place, ...others].map(printable).join(' ')
}

export const failureText = ({ error, reason = '' }: Described): string => (error === undefined ? '' : `${error}: ${printable(reason)}`)

export const lineOf = (...columns: readonly string[]): string => `${columns.filter((column) => column !== '').join('  ')}\n`
