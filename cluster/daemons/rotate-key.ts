// Replaces the key of a running daemon. The new key is pending at the monitors first, then in the daemon's keyring file, then with the daemon, whose
// first use of it makes it the key: whatever is interrupted, the file holds a key that the monitors take.

import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { writeCephFiles } from '../../src/datadir/ceph-files.ts'
import { daemonState } from '../../src/datadir/daemon-state.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { type AdminCommand, entityOf } from '../../src/datadir/keys.ts'
import { parseDaemonId, paths, readLayout } from '../../src/datadir/layout.ts'
import { noteAuthority } from '../../src/datadir/tls.ts'
import { signalDaemon } from './processes.ts'

const USED_MS_MAX = 15_000

/** Replaces the key of client.admin, that of the directory's own keyring. @param connect with what is in that file by then: the first use makes it the key. */
export async function rotateAdminKey(dir: string, command: AdminCommand, connect: () => Promise<AsyncDisposable>): Promise<void> {
  const pending = await command({ prefix: 'auth get-or-create-pending', entity: 'client.admin' })
  writeFileDurably(paths.keyring(dir), new TextDecoder().decode(pending))
  writeCephFiles(dir, readLayout(dir))
  noteAuthority(dir, readLayout(dir))
  await using _first = await connect()
}

/**
 * @returns whether the daemon has used it already; otherwise it will when it starts.
 * @throws SepiolaError EINVAL for monitors, who share one key for good; ETIMEDOUT: it runs, and has not used the new key in time (it will when the monitors can be reached).
 */
export async function rotateKey(dir: string, daemon: string, command: AdminCommand): Promise<boolean> {
  if (parseDaemonId(daemon).kind === 'mon')
    throw new SepiolaError('EINVAL', 'monitors share one key, which cannot be replaced while they run')
  const entity = entityOf(daemon)
  const answer = async (args: Readonly<Record<string, unknown>>): Promise<string> => new TextDecoder().decode(await command(args))
  writeDaemonKeyring(dir, daemon, await answer({ prefix: 'auth get-or-create-pending', entity }))
  const { state } = daemonState(dir, daemon)
  if (state !== 'running') return false
  signalDaemon(dir, daemon, 'SIGHUP')
  for (const until = performance.now() + USED_MS_MAX; performance.now() < until; await sleep(100)) {
    const [shown] = JSON.parse(await answer({ prefix: 'auth get', entity, format: 'json' })) as { pending_key?: string }[]
    if (shown?.pending_key === undefined) return true
  }
  throw new SepiolaError('ETIMEDOUT', `${daemon} has its new key, and has not used it within ${USED_MS_MAX / 1000} s`)
}
