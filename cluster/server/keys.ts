// Compares the keys of a server's daemons with the monitors' records, which `auth` commands can remove or change.
import type { KeyProblem } from '../../src/base/causes.ts'
import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import type { AuthRecord } from '../../src/base/commands/replies.ts'
import { DAEMON_CAPS, isMissingPath, logUnless, OsdCaps, processLog } from '../../src/base/mod.ts'
import { writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { readKey } from '../../src/datadir/identity.ts'
import { entityOf } from '../../src/datadir/keys.ts'
import { type DaemonId, parseDaemonId, paths } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { parseKey } from '../../src/msg/mod.ts'

/** The words of an `auth` command that gives a daemon its usual capabilities, which are constants. */
function authWords(verb: string, { kind, name }: DaemonId): string {
  const caps = Object.entries(DAEMON_CAPS[kind]).map(([service, usual]) => `${service} "${usual}"`)
  return ['auth', verb, commandWord(entityOf(name)), ...caps].join(' ')
}

/** An operator may have limited a gateway to its own pools. */
function hasRights({ kind }: DaemonId, { caps }: AuthRecord): boolean {
  if (kind !== 'rgw') return Object.entries(DAEMON_CAPS[kind]).every(([service, usual]) => [usual, 'allow *'].includes(caps[service] ?? ''))
  const access = { pool: 'default.rgw.buckets.data', applications: { rgw: '' }, namespace: '', read: true, write: true, host: '127.0.0.1' }
  return caps['mon'] !== undefined && new OsdCaps(caps['osd'] ?? '').allows(access)
}

function hasKey(dir: string, { name }: DaemonId, { entity, key }: AuthRecord): boolean {
  try {
    return Buffer.compare(readKey(paths.daemonKeyring(dir, name), entity), parseKey(key)) === 0
  } catch (error) {
    logUnless(error, processLog, `cannot read the keyring of ${name}`, isMissingPath)
    return false
  }
}

/**
 * Copies each changed key into its daemon's keyring. A removed key and changed capabilities are left to the operator.
 * @returns the problem and its repair command, by the name of the daemon.
 */
export async function checkKeys(dir: string, names: () => string[], command: AdminCommand): Promise<Map<string, KeyProblem>> {
  const { auth_dump: records = [] } = await ask(command, { prefix: 'auth ls' })
  const problems = new Map<string, KeyProblem>()
  for (const daemon of names()
    .map(parseDaemonId)
    .filter(({ kind }) => kind !== 'mon')) {
    const entity = entityOf(daemon.name)
    const record = records.find((one) => one.entity === entity)
    const report = (kind: KeyProblem['kind'], verb: string): void =>
      void problems.set(daemon.name, { kind, daemon: daemon.name, entity, repair: authWords(verb, daemon) })
    if (!record) {
      report('key-removed', 'get-or-create')
      continue
    }
    if (!hasRights(daemon, record)) report('caps-changed', 'caps')
    if (!hasKey(dir, daemon, record))
      writeDaemonKeyring(dir, daemon.name, new TextDecoder().decode(await command({ prefix: 'auth get', entity })))
  }
  return problems
}
