// The sessions of an MDS as `ceph tell mds.X client ls` shows them, and the filters that select some of them.
import { SepiolaError } from '../../base/mod.ts'

/** An entry of the native command `session ls`. */
export interface NativeSession {
  readonly id: number
  /** The id by which one of Ceph's clients knows itself. */
  readonly global_id?: number
  readonly entity: string
  /** HOST:0/NONCE. */
  readonly inst: string
  readonly state: string
  readonly num_caps: number
  readonly requests_in_flight: number
  readonly completed_requests: number
  readonly client_metadata: Readonly<Record<string, string>>
}

const METADATA = 'client_metadata.'
const BOOLEANS: Readonly<Record<string, boolean>> = { true: true, 1: true, false: false, 0: false }

const stateOf = ({ state }: NativeSession): string => (state === 'evicting' ? 'killing' : state === 'reconnecting' ? 'open' : state)
const authNameOf = ({ entity }: NativeSession): string => entity.slice(entity.indexOf('.') + 1)
const nonceOf = ({ inst }: NativeSession): number => Number(inst.slice(inst.lastIndexOf('/') + 1))

export function sessionJson(session: NativeSession): object {
  const { global_id: id = session.id, inst } = session
  return {
    id,
    entity: {
      name: { type: 'client', num: id },
      addr: { type: 'any', addr: inst.slice(0, inst.lastIndexOf('/')), nonce: nonceOf(session) },
    },
    auth_name: { type: 8, id: authNameOf(session) },
    state: stateOf(session),
    num_leases: 0,
    num_caps: session.num_caps,
    requests_in_flight: session.requests_in_flight,
    num_completed_requests: session.completed_requests,
    reconnecting: session.state === 'reconnecting',
    inst: `client.${id} ${inst}`,
    client_metadata: session.client_metadata,
  }
}

/** Parses NAME=VALUE, or an id alone. @throws SepiolaError EINVAL. */
function parseFilter(text: string): (session: NativeSession) => boolean {
  const at = text.indexOf('=')
  const [name, value] = at < 0 ? ['id', text] : [text.slice(0, at), text.slice(at + 1)]
  const invalid = (expected: string): SepiolaError => new SepiolaError('EINVAL', `Invalid filter '${text}': expected ${expected}`)
  if (name.startsWith(METADATA) && name !== METADATA) return ({ client_metadata }) => client_metadata[name.slice(METADATA.length)] === value
  switch (name) {
    case 'id':
      if (value === '*') return () => true
      if (!/^[1-9]\d{0,15}$/.test(value)) throw invalid("a client id from 'client ls'")
      return ({ id, global_id }) => global_id === Number(value) || id === Number(value)
    case 'auth_name':
      return (session) => authNameOf(session) === value
    case 'state':
      return (session) => stateOf(session) === value
    case 'reconnecting':
      if (!Object.hasOwn(BOOLEANS, value)) throw invalid('true or false')
      return ({ state }) => (state === 'reconnecting') === BOOLEANS[value]
    default:
      throw invalid('id, auth_name, state, reconnecting or client_metadata.KEY before the =')
  }
}

/** A session must match every filter. @throws SepiolaError EINVAL. */
export function parseFilters(texts: readonly string[]): (session: NativeSession) => boolean {
  const filters = texts.map(parseFilter)
  return (session) => filters.every((matches) => matches(session))
}
