// Lets a machine in at the monitors: by a token, or by their addresses and a key that may make keys.
import { readFileSync } from 'node:fs'
import { SepiolaError, textOf } from '../../src/base/mod.ts'
import { readKey } from '../../src/datadir/identity.ts'
import { authorityInKeyring } from '../../src/datadir/tls.ts'
import type { Token } from '../../src/mon/mod.ts'
import { pinnedAuthority, probeMonitors } from './reachability.ts'
import { type Caller, openSession, type Session } from './session.ts'

/** With a token, `monHosts` take the place of those that it names. */
export type Invitation =
  | { readonly token: string; readonly monHosts?: readonly string[] | undefined }
  | { readonly keyring: string; readonly name: string; readonly monHosts: readonly string[]; readonly caFile?: string | undefined }

export interface JoinSession {
  readonly session: Session
  readonly caller: Caller
  /** Those that can be reached. */
  readonly monHosts: readonly string[]
  /** This machine's address on the way to them. */
  readonly from: string
}

const QUORUM_MS = 6000
const NEW_TOKEN_HINT = "'sepiola machine token create' on a machine of the cluster makes another"

/** @throws SepiolaError EINVAL. */
export const readToken = async (text: string): Promise<Token> => (await import('../../src/mon/mod.ts')).parseToken(text)

async function callerOf(token: Token, monHosts: readonly string[]): Promise<Caller> {
  const { tokenEntity } = await import('../../src/mon/mod.ts')
  return {
    name: tokenEntity(token.id),
    key: token.key,
    tls: token.pin === undefined ? undefined : { ca: await pinnedAuthority(monHosts, token.pin) },
    // The monitors' clock decides; this machine's may be off.
    refused:
      token.expiresMs <= Date.now()
        ? `the token expired at ${new Date(token.expiresMs).toISOString()}: ${NEW_TOKEN_HINT}`
        : `the token has been revoked, or is of another cluster: ${NEW_TOKEN_HINT}`,
  }
}

function callerWith({ keyring, name, caFile }: Extract<Invitation, { keyring: string }>): Caller {
  const key = readKey(keyring, name)
  let ca: string | undefined
  try {
    ca = caFile === undefined ? authorityInKeyring(keyring) : textOf(readFileSync(caFile))
  } catch (cause) {
    throw new SepiolaError('ENOENT', `cannot read the CA ${caFile}: ${(cause as Error).message}`, { cause })
  }
  return { name, key, tls: ca === undefined ? undefined : { ca }, refused: `the monitors do not take the key of ${name} in ${keyring}` }
}

/** @throws SepiolaError EINVAL, ENOENT (the token, files), ECONNREFUSED (no monitor is reached), EACCES, ETIMEDOUT. */
export async function openJoinSession(invitation: Invitation, signal?: AbortSignal): Promise<JoinSession> {
  const given = 'token' in invitation ? await readToken(invitation.token) : callerWith(invitation)
  const { monHosts, from, failures } = await probeMonitors(invitation.monHosts ?? (given as Token).monHosts, signal)
  if (from === undefined) {
    const hint = "is the cluster up, was it started with 'up --host ADDRESS', and does no firewall stand between?"
    throw new SepiolaError('ECONNREFUSED', `no monitor can be reached (${failures.join('; ')}): ${hint}`)
  }
  const caller = 'pin' in given ? await callerOf(given, monHosts) : given
  try {
    return { session: await openSession(monHosts, caller, QUORUM_MS, signal), caller, monHosts, from }
  } catch (cause) {
    if (!(cause instanceof SepiolaError) || cause.code !== 'ETIMEDOUT') throw cause
    const why = 'something listens there, but it is no monitor, or too few monitors run to form a quorum'
    throw new SepiolaError('ETIMEDOUT', `${cause.message} at ${monHosts.join(', ')}: ${why}`, { cause })
  }
}
