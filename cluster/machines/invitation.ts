// Authenticates a joining machine to the monitors, either with a token or with their addresses and a key that may create keys.
import { readFileSync } from 'node:fs'
import { SepiolaError, textOf } from '../../src/base/mod.ts'
import { readKey } from '../../src/datadir/identity.ts'
import { authorityInKeyring } from '../../src/datadir/tls.ts'
import type { Token } from '../../src/mon/mod.ts'
import { pinnedAuthority, probeMonitors } from './reachability.ts'
import { type Caller, openSession, type Session } from './session.ts'

/** The credentials for joining a cluster. With a token, `monHosts` overrides the addresses in the token. */
export type Invitation =
  | { readonly token: string; readonly monHosts?: readonly string[] | undefined }
  | { readonly keyring: string; readonly name: string; readonly monHosts: readonly string[]; readonly caFile?: string | undefined }

export interface JoinSession {
  readonly session: Session
  readonly caller: Caller
  /** The reachable monitors. */
  readonly monHosts: readonly string[]
  /** This machine's source address for connections to them. */
  readonly from: string
}

const QUORUM_MS = 6000
const NEW_TOKEN_HINT = "create a new token with 'sepiola machine token create' on a machine of the cluster"

/** Parses a join token. @throws SepiolaError EINVAL. */
export const readToken = async (text: string): Promise<Token> => (await import('../../src/mon/mod.ts')).parseToken(text)

async function callerOf(token: Token, monHosts: readonly string[]): Promise<Caller> {
  const { tokenEntity } = await import('../../src/mon/mod.ts')
  return {
    name: tokenEntity(token.id),
    key: token.key,
    tls: token.pin === undefined ? undefined : { ca: await pinnedAuthority(monHosts, token.pin) },
    // Used only after the monitors reject the token. Their clock decides, because this machine's may be wrong.
    refused:
      token.expiresMs <= Date.now()
        ? `the token expired at ${new Date(token.expiresMs).toISOString()}: ${NEW_TOKEN_HINT}`
        : `the token has been revoked or belongs to another cluster: ${NEW_TOKEN_HINT}`,
  }
}

function callerWith({ keyring, name, caFile }: Extract<Invitation, { keyring: string }>): Caller {
  const key = readKey(keyring, name)
  let ca: string | undefined
  try {
    ca = caFile === undefined ? authorityInKeyring(keyring) : textOf(readFileSync(caFile))
  } catch (cause) {
    throw new SepiolaError('ENOENT', `cannot read the CA certificate ${caFile}: ${(cause as Error).message}`, { cause })
  }
  return { name, key, tls: ca === undefined ? undefined : { ca }, refused: `the monitors rejected the key of ${name} in ${keyring}` }
}

/** @throws SepiolaError EINVAL or ENOENT (the token or a file), ECONNREFUSED (no monitor is reachable), EACCES, ETIMEDOUT. */
export async function openJoinSession(invitation: Invitation, signal?: AbortSignal): Promise<JoinSession> {
  const given = 'token' in invitation ? await readToken(invitation.token) : callerWith(invitation)
  const { monHosts, from, failures } = await probeMonitors(invitation.monHosts ?? (given as Token).monHosts, signal)
  if (from === undefined) {
    const hint =
      "check that the cluster is running, that it was opened with 'cluster open ADDRESS' or started with --host, and that no firewall blocks the connection"
    throw new SepiolaError('ECONNREFUSED', `no monitor can be reached (${failures.join('; ')}): ${hint}`)
  }
  const caller = 'pin' in given ? await callerOf(given, monHosts) : given
  try {
    return { session: await openSession(monHosts, caller, QUORUM_MS, signal), caller, monHosts, from }
  } catch (cause) {
    if (!(cause instanceof SepiolaError) || cause.code !== 'ETIMEDOUT') throw cause
    const why = 'Check that the address belongs to a monitor, and that enough monitors are running to form a quorum'
    throw new SepiolaError('ETIMEDOUT', `${cause.message} at ${monHosts.join(', ')}, although the port is open. ${why}`, { cause })
  }
}
