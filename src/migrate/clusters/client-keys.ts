// Migrates the keys and capabilities of clients (`ceph auth`). Each cluster keeps its own administrator and daemons. The ledger holds only
// digests of the keys.
import { command, isClient } from '../../backup/shared.ts'
import { utf8 } from '../../base/mod.ts'
import { Refusal } from '../report.ts'
import { attempt, check, type Job, type Part, type Side } from './job.ts'
import { digestOf } from './ledger.ts'
import { CHANGED_AT_TARGET, EXTRA, MISSING, NAME_TAKEN } from './report.ts'

const OF_CEPH_SERVICES = ['client.bootstrap-', 'client.crash.', 'client.ceph-exporter.']
/** The first two bytes of a key are its type. */
const typeOf = ({ key }: Credentials): string => (Buffer.from(key, 'base64')[0] === 1 ? 'aes' : 'aes256k')

interface Credentials {
  readonly key: string
  readonly caps: Readonly<Record<string, string>>
}

const capsOf = ({ caps }: Credentials): [string, string][] => Object.entries(caps).sort(([a], [b]) => (a < b ? -1 : 1))
const stateOf = (credentials: Credentials | undefined): string | undefined =>
  credentials && digestOf([credentials.key, capsOf(credentials)])
const keyringOf = (entity: string, credentials: Credentials): string =>
  [
    `[${entity}]`,
    `key = ${credentials.key}`,
    ...capsOf(credentials).map(([service, cap]) => `caps ${service} = ${JSON.stringify(cap)}`),
    '',
  ].join('\n')

async function clientsOf(side: Side): Promise<Map<string, Credentials>> {
  const all: (Credentials & { entity: string })[] = JSON.parse(await command(side, { prefix: 'auth ls', format: 'json' })).auth_dump
  const clients = all.filter(({ entity }) => isClient(entity) && !OF_CEPH_SERVICES.some((prefix) => `${entity}.`.startsWith(prefix)))
  return new Map(clients.map((client) => [client.entity, client]))
}

/** Ceph imports a key of a type that it does not allow, but the client cannot authenticate. A release without this list knows only aes. */
async function keyTypesOf(side: Side): Promise<string[]> {
  if (side.kind === 'sepiola') return ['aes', 'aes256k']
  const allowed: { name: string }[] | undefined = JSON.parse(
    await command(side, { prefix: 'mon dump', format: 'json' }),
  ).auth_allowed_ciphers
  return allowed?.map(({ name }) => name) ?? ['aes']
}

export function clientKeysPart(job: Job): Part {
  const { from, to, report } = job
  /** The states that the migration may have given each entity. */
  const table = job.ledger.table<string[]>('client-keys')

  async function copy(entity: string, source: Credentials | undefined, target: Credentials | undefined): Promise<void> {
    const [wanted, present, own] = [stateOf(source), stateOf(target), await table.get(entity)]
    if (wanted === present || report.has(`key ${entity}`)) return
    if (present !== undefined && !own?.includes(present)) throw new Refusal(own ? CHANGED_AT_TARGET : NAME_TAKEN)
    if (job.writes) {
      await table.set(
        entity,
        [wanted, present].flatMap((state) => state ?? []),
      )
      if (source) await command(to, { prefix: 'auth import' }, utf8(keyringOf(entity, source)))
      else await command(to, { prefix: 'auth rm', entity })
      await table.set(entity, wanted === undefined ? undefined : [wanted])
    }
    if (source) report.totals.copied['client-key']++
    else report.totals.deleted++
  }

  async function forEach(act: (entity: string, source: Credentials | undefined, target: Credentials | undefined) => Promise<unknown>) {
    const [sources, targets] = await Promise.all([clientsOf(from), clientsOf(to)])
    const copied = (await Array.fromAsync(table.entries())).map(([entity]) => entity)
    for (const entity of new Set([...sources.keys(), ...copied])) await act(entity, sources.get(entity), targets.get(entity))
  }

  const ALL = 'the client keys'
  return {
    async survey() {
      await attempt(job, 'client-key', ALL, async () => {
        const types = await keyTypesOf(to)
        for (const [entity, credentials] of await clientsOf(from))
          if (!types.includes(typeOf(credentials)))
            report.leave(
              'client-key',
              `key ${entity}`,
              `the target does not accept ${typeOf(credentials)} keys; create the client there with 'auth get-or-create'`,
            )
      })
    },
    async copy() {
      if (report.has(ALL)) return
      report.step('copying client keys')
      await attempt(job, 'client-key', ALL, () =>
        forEach((entity, source, target) => attempt(job, 'client-key', `key ${entity}`, () => copy(entity, source, target))),
      )
    },
    async compare() {
      if (report.has(ALL)) return
      await attempt(job, 'client-key', ALL, () =>
        forEach((entity, source, target) =>
          check(job, 'client-key', `key ${entity}`, async () => {
            if (stateOf(source) === stateOf(target)) return undefined
            return !target ? MISSING : !source ? EXTRA : source.key === target.key ? 'its capabilities differ' : 'its secret differs'
          }),
        ),
      )
    },
  }
}
