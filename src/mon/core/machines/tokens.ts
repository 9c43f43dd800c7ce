// `machine token ...`: keys that may run `machine join` and nothing else, until they expire or are revoked.
import { SepiolaError, stamp, utf8 } from '../../../base/mod.ts'
import { invalid, missing, text } from '../commands/args.ts'
import { answer, committed, durationMs, table, textArg } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { type MachineDependencies, monHostsOf, run } from './dependencies.ts'
import { formatToken, parseToken, tokenEntity } from './token-text.ts'
import { DAEMON_KINDS, type DaemonKind } from './types.ts'

const TOKENS_MAX = 1000
const LIFETIME_MS_MAX = 366 * 86_400_000
const KEY_BYTES = 20
const CAPS = { mon: 'allow command "machine join"' }

function kindsArg(request: CommandRequest): readonly DaemonKind[] {
  const words = textArg(request, 'kinds')?.split(',') ?? DAEMON_KINDS
  const wrong = words.find((word) => !DAEMON_KINDS.some((kind) => kind === word))
  if (wrong !== undefined) throw invalid(`'${wrong}' is no kind of daemon: name some of ${DAEMON_KINDS.join(',')}`)
  return DAEMON_KINDS.filter((kind) => words.includes(kind))
}

export function createToken(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const { records, codec } = parts
  const ttl = textArg(request, 'ttl') ?? '24h'
  const lifeMs = durationMs(ttl)
  if (!lifeMs || lifeMs > LIFETIME_MS_MAX) throw invalid(`a token lives for a time such as 10m or 2h, 366d at most, not '${ttl}'`)
  const kinds = kindsArg(request)
  if (records.tokens.length >= TOKENS_MAX)
    throw new SepiolaError('ENOSPC', `there are ${TOKENS_MAX} tokens: 'machine token rm' revokes one`)
  const id = Buffer.from(context.randomBytes(4)).toString('hex')
  const key = context.randomBytes(KEY_BYTES)
  const expiresMs = Math.ceil((context.nowMs + lifeMs) / 1000) * 1000
  const entity = tokenEntity(id)
  run(parts, context, { prefix: 'auth add', entity }, utf8(codec.format(new Map([[entity, { key, caps: CAPS }]]))))
  records.set(`token/${id}`, { id, expiresMs, kinds })
  const pin = records.get('charter')?.charter.tls?.pin
  const token = formatToken({ id, key, expiresMs, cluster: context.fsid.slice(0, 8), pin, monHosts: monHostsOf(parts) })
  const { out } = answer(request, { id, token, expires: stamp(expiresMs), kinds }, token)
  return committed(`token ${id} is good until ${stamp(expiresMs)}: sepiola join --token TOKEN`, out)
}

export function listTokens({ records }: MachineDependencies, request: CommandRequest): CommandResult {
  const rows = records.tokens.map(({ id, expiresMs, kinds }) => ({ id, expires: stamp(expiresMs), kinds }))
  return answer(request, rows, () =>
    table(
      ['ID', 'EXPIRES', 'KINDS'],
      rows.map(({ id, expires, kinds }) => [id, expires, kinds.join(',')]),
    ),
  )
}

function forgetToken(parts: MachineDependencies, id: string, context: MonContext): void {
  run(parts, context, { prefix: 'auth rm', entity: tokenEntity(id) })
  parts.records.set(`token/${id}`, undefined)
}

export function revokeToken(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const word = text(request, 'id')
  const id = word.startsWith('sepiola') ? parseToken(word).id : word
  if (!parts.records.get(`token/${id}`)) throw missing(`there is no token ${id}: 'machine token ls' lists those that are good`)
  forgetToken(parts, id, context)
  return committed(`revoked token ${id}; machines that have joined with it stay`)
}

export function expireTokens(parts: MachineDependencies, context: MonContext): void {
  for (const { id, expiresMs } of parts.records.tokens) if (expiresMs <= context.nowMs) forgetToken(parts, id, context)
}

/** The daemons that whoever asks may bring. @throws SepiolaError EACCES for a token that is no longer good. */
export function kindsOf({ records }: MachineDependencies, who: string, { nowMs }: MonContext): readonly DaemonKind[] {
  if (!who.startsWith(tokenEntity(''))) return DAEMON_KINDS
  const token = records.get(`token/${who.slice(tokenEntity('').length)}`)
  if (!token || token.expiresMs <= nowMs) throw new SepiolaError('EACCES', 'the token has expired or been revoked')
  return token.kinds
}
