// The Sepiola of the comparison, which runs in this process, and two command senders that need no program of Ceph.
import { Cluster } from '../../cluster/mod.ts'
import { DESCRIBE } from '../../src/ceph/mod.ts'
import { parseCommandLine } from '../../src/mon/core/common/command-line.ts'
import { RBD } from '../../src/rbd/mod.ts'
import { allCommands } from '../unit/mon/all-commands.ts'
import { WireClient } from '../unit/mon/ceph/wire-client.ts'
import { type Args, type Sender, wordsOf } from './session.ts'

export async function startSepiola(): Promise<Cluster> {
  const options = { auth_service_required: 'none', osd_pool_default_pg_num: 4, osd_stats_interval_ms: 100, mds_beacon_interval_ms: 250 }
  const cluster = await Cluster.start({ mons: 1, osds: 3, mds: 1, rgw: 0, size: 2, mode: 'inline', store: 'memory', options })
  await using rados = await cluster.connect()
  await rados.monCommand({ prefix: 'osd pool create', pool: 'data', pg_num: 4 })
  await rados.monCommand({ prefix: 'osd pool application enable', pool: 'data', app: 'rbd' })
  await rados.waitForLatestOsdMap()
  await RBD.create(await rados.openPool('data'), 'disk', 1 << 20)
  return cluster
}

const parsed = (command: string | Args): Args | undefined => {
  const result = typeof command === 'string' ? parseCommandLine(wordsOf(command), allCommands) : { args: command }
  return 'args' in result ? result.args : undefined
}

/** Sends commands in Ceph's protocol, with their arguments unchanged. */
export function wireSender(cluster: Cluster): Sender & Disposable {
  const client = new WireClient(Number(cluster.monHosts[0]?.split(':').at(-1)))
  return {
    async send(command, input) {
      const args = parsed(command)
      if (!args) return undefined
      const { result: code, text, data: out } = await client.commandWithData({ ...args, format: 'json' }, input)
      return { args, code, text, out }
    },
    [Symbol.dispose]: () => client[Symbol.dispose](),
  }
}

/** Sends commands as Sepiola's own clients do. */
export async function ownSender(cluster: Cluster): Promise<Sender & AsyncDisposable> {
  const rados = await cluster.connect()
  return {
    async send(command, input) {
      const args = parsed(command)
      if (!args) return undefined
      const { rc: code, outs: text, out } = await rados.monCommand({ ...args, format: 'json' }, input)
      return { args, code, text, out }
    },
    [Symbol.asyncDispose]: () => rados[Symbol.asyncDispose](),
  }
}

export interface Described {
  readonly prefix: string
  readonly isHidden: boolean
}
const HIDDEN = 32

/** Returns all commands that a cluster describes. */
export async function describedCommands(sender: Sender): Promise<Described[]> {
  const reply = await sender.send({ prefix: DESCRIBE }, new Uint8Array(0))
  const described: Record<string, { sig: unknown[]; flags: number }> = JSON.parse(Buffer.from(reply?.out ?? []).toString())
  return Object.values(described).map(({ sig, flags }) => ({
    prefix: sig.filter((word) => typeof word === 'string').join(' '),
    isHidden: (flags & HIDDEN) !== 0,
  }))
}
