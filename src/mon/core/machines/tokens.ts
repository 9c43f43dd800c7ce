// `machine token ...`: join tokens. A token is a key that can only run `machine join`, until it expires or is revoked.
import { DAEMON_KINDS, type DaemonKind } from '../../../base/commands/machine-types.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import { isLoopback, SepiolaError, stamp, utf8 } from '../../../base/mod.ts'
import { invalid, missing, text } from '../commands/args.ts'
import { answer, committed, durationMs, table, textArg } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { type MachineDependencies, monHostsOf, run } from './dependencies.ts'
import { formatToken, parseToken, tokenEntity } from './token-text.ts'

const TOKENS_MAX = 1000
const LIFETIME_MS_MAX = 366 * 86_400_000
const KEY_BYTES = 20
const CAPS = { mon: 'allow command "machine join"' }

function kindsArg(request: CommandRequest): readonly DaemonKind[] {
  const words = textArg(request, 'kinds')?.split(',') ?? DAEMON_KINDS
  const wrong = words.find((word) => !DAEMON_KINDS.some((kind) => kind === word))
  if (wrong !== undefined) throw invalid(`invalid daemon type '${wrong}': expected one or more of ${DAEMON_KINDS.join(',')}`)
  return DAEMON_KINDS.filter((kind) => words.includes(kind))
}

export function createToken(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const { records, codec } = parts
  const ttl = textArg(request, 'ttl') ?? '24h'
  const lifeMs = durationMs(ttl)
  if (!lifeMs || lifeMs > LIFETIME_MS_MAX)
    throw invalid(`invalid token lifetime '${ttl}': expected a duration such as 10m or 2h, up to 366d`)
  const kinds = kindsArg(request)
  if (records.tokens.length >= TOKENS_MAX)
    throw new SepiolaError('ENOSPC', `the limit of ${TOKENS_MAX} tokens has been reached; revoke one with 'machine token rm'`)
  const id = Buffer.from(context.randomBytes(4)).toString('hex')
  const key = context.randomBytes(KEY_BYTES)
  const expiresMs = Math.ceil((context.nowMs + lifeMs) / 1000) * 1000
  const entity = tokenEntity(id)
  run(parts, context, { prefix: 'auth add', entity }, utf8(codec.format(new Map([[entity, { key, caps: CAPS }]]))))
  records.set(`token/${id}`, { id, expiresMs, kinds })
  const pin = records.get('charter')?.charter.tls?.pin
  const token = formatToken({ id, key, expiresMs, cluster: context.fsid.slice(0, 8), pin, monHosts: monHostsOf(parts) })
  const json = { id, token, expires: stamp(expiresMs), kinds }
  const { out } = answer(request, json satisfies Replies['machine token create'], token)
  const advice = parts.monmap.map.mons.every(({ addr }) => isLoopback(addr?.host ?? ''))
    ? "warning: other machines cannot use it, because the monitors listen on loopback. Run 'sepiola cluster open ADDRESS' for a server, or restart 'sepiola up' with --host ADDRESS"
    : 'on the new machine, run: sepiola join --token TOKEN'
  return committed(`token ${id} is valid until ${stamp(expiresMs)}; ${advice}`, out)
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
  if (!parts.records.get(`token/${id}`)) throw missing(`token ${id} does not exist; list the valid tokens with 'machine token ls'`)
  forgetToken(parts, id, context)
  return committed(`revoked token ${id}; machines that have already joined with it are not affected`)
}

export function expireTokens(parts: MachineDependencies, context: MonContext): void {
  for (const { id, expiresMs } of parts.records.tokens) if (expiresMs <= context.nowMs) forgetToken(parts, id, context)
}

/** Returns the daemon types that the caller may add. @throws SepiolaError EACCES if its token has expired or been revoked. */
export function kindsOf({ records }: MachineDependencies, who: string, { nowMs }: MonContext): readonly DaemonKind[] {
  if (!who.startsWith(tokenEntity(''))) return DAEMON_KINDS
  const token = records.get(`token/${who.slice(tokenEntity('').length)}`)
  if (!token || token.expiresMs <= nowMs)
    throw new SepiolaError('EACCES', "the join token has expired or been revoked; create a new one with 'sepiola machine token create'")
  return token.kinds
}
