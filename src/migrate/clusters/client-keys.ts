// Migrates the keys and capabilities of clients (`ceph auth`). Each cluster keeps its own administrator and daemons.
import { isClient, monitorsOf } from '../../backup/shared.ts'
import { ask, execute } from '../../base/commands/ask.ts'
import { utf8 } from '../../base/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { Refusal } from '../report.ts'
import type { Job, Part, Side } from './job.ts'
import { digestOf } from './ledger.ts'
import { monitorEntriesPart } from './monitor-entries.ts'

const OF_CEPH_SERVICES = ['client.bootstrap-', 'client.crash.', 'client.ceph-exporter.']
/** The first two bytes of a key are its type. */
const typeOf = ({ key }: Credentials): string => (Buffer.from(key, 'base64')[0] === 1 ? 'aes' : 'aes256k')

interface Credentials {
  readonly key: string
  readonly caps: Readonly<Record<string, string>>
}

const capsOf = ({ caps }: Credentials): [string, string][] => Object.entries(caps).sort(([a], [b]) => (a < b ? -1 : 1))
const stateOf = (credentials: Credentials): string => digestOf([credentials.key, capsOf(credentials)])
const keyringOf = (entity: string, credentials: Credentials): string =>
  [
    `[${entity}]`,
    `key = ${credentials.key}`,
    ...capsOf(credentials).map(([service, cap]) => `caps ${service} = ${JSON.stringify(cap)}`),
    '',
  ].join('\n')

async function clientsOf(side: Side): Promise<string[]> {
  const { auth_dump: all = [] } = await ask(monitorsOf(side), { prefix: 'auth ls' })
  const clients = all.filter(({ entity }) => isClient(entity) && !OF_CEPH_SERVICES.some((prefix) => `${entity}.`.startsWith(prefix)))
  return clients.map(({ entity }) => entity)
}

async function credentialsOf(side: Side, entity: string): Promise<Credentials | undefined> {
  return (await absent(ask(monitorsOf(side), { prefix: 'auth get', entity })))?.[0]
}

/** Ceph imports a key of a type that it does not allow, but the client cannot authenticate. A release without this list knows only aes. */
async function keyTypesOf(side: Side): Promise<string[]> {
  if (side.kind === 'sepiola') return ['aes', 'aes256k']
  const { auth_allowed_ciphers: allowed } = await ask(monitorsOf(side), { prefix: 'mon dump' })
  return allowed?.map(({ name }) => name) ?? ['aes']
}

/** A key cannot be converted, and allowing the weaker type is the administrator's decision. */
function adviceFor(entity: string, type: string, allowed: readonly string[]): string {
  const again = 'give the client its new key, and run the command again'
  const both = ['aes', ...allowed].join()
  const rotate = `run 'sepiola auth rotate ${shellWord(entity)} --key-type ${shellWord(allowed[0] ?? 'aes')}' at the source, ${again}`
  return type === 'aes' ? `run 'ceph mon set auth_allowed_ciphers ${shellWord(both)}' at the target to keep the key, or ${rotate}` : rotate
}

export function clientKeysPart(job: Job): Part {
  const { to } = job
  let types: Promise<string[]> | undefined
  const remove = (entity: string) => execute(monitorsOf(to), { prefix: 'auth rm', entity })
  return monitorEntriesPart<Credentials>(job, {
    kind: 'client-key',
    plural: 'client keys',
    nameOf: (entity) => `key ${entity}`,
    list: clientsOf,
    read: credentialsOf,
    stateOf,
    differenceOf: (source, target) => (source.key === target.key ? 'its capabilities differ' : 'its secret differs'),
    async objectionTo(entity, credentials) {
      const [type, allowed] = [typeOf(credentials), await (types ??= keyTypesOf(to))]
      return allowed.includes(type) ? undefined : `the target does not accept ${type} keys; ${adviceFor(entity, type, allowed)}`
    },
    async write(entity, credentials) {
      try {
        await execute(monitorsOf(to), { prefix: 'auth import' }, { input: utf8(keyringOf(entity, credentials)) })
        const stored = await credentialsOf(to, entity)
        if (stored && stateOf(stored) !== stateOf(credentials)) throw new Refusal('the target would give it other capabilities')
      } catch (error) {
        // Neither a misread copy nor an earlier copy may keep rights that the source does not give.
        if (error instanceof Refusal || isCode(error, 'EINVAL')) await absent(remove(entity))
        throw error
      }
    },
    remove,
  })
}
