// Commands that are sent with the key that all monitors share. A machine that runs a monitor has this key, and its monitor's store holds every
// other key, so it needs nothing from the cluster's first machine.
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type AdminCommand, adminCommand, execute } from '../../src/base/commands/ask.ts'
import { entity, fromUtf8, Options, parseMonHosts, SepiolaError, silentLogger, textOf } from '../../src/base/mod.ts'
import { writeCephFiles } from '../../src/datadir/ceph-files.ts'
import { readSmallFile } from '../../src/datadir/copies/small-files.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { paths, readLayout } from '../../src/datadir/layout.ts'
import { clientTls, noteAuthority } from '../../src/datadir/tls.ts'
import { type Endpoint, withDeadline } from '../../src/env/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { type CommandReply, createMessenger, formatKeyring, parseKeyring } from '../../src/msg/mod.ts'
import { monitorsKey } from '../provision/monitors.ts'
import { withDirectoryLock } from '../provision/osds.ts'

const TIMEOUT_MS = 10_000
const ADMIN = entity('client.admin')

/**
 * Returns a function that sends commands to one monitor, each on a connection of its own.
 * They throw SepiolaError ECONNREFUSED, ECONNRESET or ETIMEDOUT if it does not answer, EACCES if the key or its certificate is rejected,
 * and the command's errors.
 * @param tell whether the monitor answers for itself, which needs no quorum.
 */
export const monitorAt = (dir: string, monHost: string, tell = false): AdminCommand =>
  adminCommand({ monCommand: (args) => send(dir, monHost, args, tell) }, { explain: ({ code, outs }) => new SepiolaError(code, outs) })

async function send(dir: string, monHost: string, args: object, tell: boolean): Promise<CommandReply> {
  const tls = clientTls(dir, readLayout(dir))
  const env = createNodeEnv(tls ? { tls } : {})
  // Under the name of a real monitor, this session would count as that monitor's.
  const self = entity(`mon.command-${randomBytes(8).toString('hex')}`)
  const secret = monitorsKey(dir)
  const { promise, resolve, reject } = Promise.withResolvers<CommandReply>()
  const messenger = createMessenger({
    env,
    self,
    auth: { client: { credentialFor: async () => ({ kind: 'key', name: self, secret }) } },
    options: new Options(),
    log: silentLogger,
    dispatcher: {
      onMessage(_session, { type, body, data }) {
        if (type === 'MonCommandReply') resolve({ rc: body.rc, outs: body.outs, out: data })
      },
      onRefused: () => reject(new SepiolaError('ECONNREFUSED', `no monitor is listening at ${monHost}`)),
      onReset: (_session, why, error) =>
        reject(new SepiolaError(why === 'auth' ? 'EACCES' : 'ECONNRESET', `the connection to ${monHost} failed: ${error?.message ?? why}`)),
    },
  })
  const late = (): never => {
    throw new SepiolaError('ETIMEDOUT', `the monitor at ${monHost} did not answer`)
  }
  try {
    const addr = parseMonHosts([monHost])[0] as Endpoint
    messenger.connect({ addr, peerType: 'mon', policy: 'lossy' }).send('MonCommand', { tid: 1, cmd: JSON.stringify(args), tell })
    return await withDeadline(env.timers, { ms: TIMEOUT_MS, late }, promise)
  } finally {
    await messenger.close()
  }
}

/**
 * Writes the current key of client.admin to the directory's keyring. Other keys in that file stay.
 * @throws SepiolaError ENOENT if this machine has no monitor, ETIMEDOUT without a quorum.
 */
export async function fetchAdminKey(dir: string): Promise<string> {
  const layout = readLayout(dir)
  if (layout.mons.length === 0)
    throw new SepiolaError('ENOENT', `cannot fetch the admin key: ${dir} has no monitor; run this command on a machine that has one`)
  const asked = layout.monHosts.map((host) => execute(monitorAt(dir, host), { prefix: 'auth get', entity: ADMIN }).then(fromUtf8))
  const fetched = await Promise.any(asked).catch(({ errors }: AggregateError) => {
    const why = errors.map(({ message }: Error) => message).join('; ')
    throw new SepiolaError('ETIMEDOUT', `cannot fetch the admin key, which needs a quorum of the monitors: ${why}`)
  })
  const path = paths.keyring(dir)
  await withDirectoryLock(dir, async () => {
    const before = existsSync(path) ? parseKeyring(textOf(readSmallFile(path))) : []
    writeFileDurably(path, formatKeyring(new Map([...before, ...parseKeyring(fetched)])))
    noteAuthority(dir, layout)
    writeCephFiles(dir, layout)
  })
  return path
}
