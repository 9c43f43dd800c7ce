// The keys of a cluster's daemons, with their capabilities and keyring files.
import { readFileSync } from 'node:fs'
import type { AdminCommand } from '../base/commands/ask.ts'
import { DAEMON_CAPS, isMissingPath, logUnless, processLog } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import { cephKeyOf, generateKey, type KeyringEntry } from '../msg/mod.ts'
import { daemonContents } from './contents.ts'
import { writeFileDurably } from './files.ts'
import { ensureDaemonFolder } from './folder-ownership.ts'
import { readKey } from './identity.ts'
import { type ClusterLayout, daemonsOf, parseDaemonId, paths } from './layout.ts'
import { assertPermitted } from './permissions.ts'

/** Returns the entity whose key a daemon uses. All monitors share one key. */
export function entityOf(daemon: string): string {
  const { kind, id } = parseDaemonId(daemon)
  return kind === 'mon' ? 'mon.' : kind === 'rgw' ? `client.rgw.${id}` : daemon
}

export const ADMIN_CAPS = { mon: 'allow *', osd: 'allow *', mds: 'allow *', mgr: 'allow *' }

/** Generates the initial keys of a cluster: one for each daemon, and client.admin's. */
export function makeKeys(env: Env, layout: ClusterLayout): Map<string, KeyringEntry> {
  const keys = new Map<string, KeyringEntry>()
  const add = (name: string, caps: Readonly<Record<string, string>>): void => void keys.set(name, { key: generateKey(env.random), caps })
  add('mon.', DAEMON_CAPS.mon)
  keys.set('client.admin', { key: cephKeyOf(generateKey(env.random)), caps: ADMIN_CAPS })
  for (const { name, kind } of daemonsOf(layout)) if (kind !== 'mon') add(entityOf(name), DAEMON_CAPS[kind])
  return keys
}

/** Fetches a daemon's keyring from the monitors, which create the key if it does not exist. */
export async function requestKey(daemon: string, command: AdminCommand): Promise<string> {
  const caps = Object.entries(DAEMON_CAPS[parseDaemonId(daemon).kind]).flat()
  return new TextDecoder().decode(await command({ prefix: 'auth get-or-create', entity: entityOf(daemon), caps }))
}

/** Creates a daemon's folder and keyring if they are missing, because the daemon was added later or its keyring was lost or damaged. */
export async function ensureKey(dir: string, daemon: string, command: AdminCommand): Promise<void> {
  const path = paths.daemonKeyring(dir, daemon)
  try {
    readKey(path, entityOf(daemon))
  } catch (error) {
    assertPermitted(paths.data(dir, daemon), daemonContents[parseDaemonId(daemon).kind], dir)
    logUnless(error, processLog, `replacing the unusable keyring ${path}`, 'ENOENT')
    ensureDaemonFolder(dir, daemon)
    writeFileDurably(path, await requestKey(daemon, command))
  }
}

/** Gives the monitors a daemon's key, unless they have a key for it. If this fails, the daemon reports that it cannot authenticate. */
export async function offerKey(dir: string, daemon: string, command: AdminCommand): Promise<void> {
  const caps = Object.entries(DAEMON_CAPS[parseDaemonId(daemon).kind]).flat()
  try {
    await command({ prefix: 'auth add', entity: entityOf(daemon), caps }, readFileSync(paths.daemonKeyring(dir, daemon)))
  } catch (error) {
    // The monitors have another key, or the daemon's disk is missing.
    logUnless(error, processLog, `cannot give the monitors the key of ${daemon}`, isMissingPath, 'EINVAL', 'EEXIST')
  }
}
