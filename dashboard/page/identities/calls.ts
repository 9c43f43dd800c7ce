// The calls of the identity views. They are the operations of MinIO's admin API, so each button does what its `mc admin` command does.
import { signal } from '@preact/signals'
import type { AdminRequest } from '../../contract/identities.ts'
import { INPUT_FILE, MC_ALIAS } from '../../contract/printed-commands.ts'
import { operands, option } from '../browse/item.ts'
import { type FetchState, may, post, type Step, useFetched } from '../kit/mod.ts'
import { text } from './texts.ts'

type Query = AdminRequest['query']
export type Status = 'enabled' | 'disabled'
export interface UserInfo {
  readonly status: Status
  /** The policies that administrators have attached. */
  readonly attached: readonly string[]
  readonly memberOf?: readonly string[]
  /** The person behind a user that single sign-on has created. */
  readonly signOnName?: string
  /** For such a user, the policies of the latest sign-in. */
  readonly granted?: readonly string[]
}

const changes = signal(0)

const read = <T>(name: string, query: Query = {}, abort?: AbortSignal): Promise<T> =>
  post('identities/call', { operation: `GET ${name}`, query } satisfies AdminRequest, abort)

/** Reads again after each change. */
export const useRead = <T>(name: string, query: Query = {}): FetchState<T> =>
  useFetched((abort) => read<T>(name, query, abort), [name, JSON.stringify(query)], changes.value)

export function change<T>(operation: string, query: Query, content: object | string = ''): Promise<T> {
  const body = typeof content === 'string' ? content : JSON.stringify(content)
  return post<T>('identities/call', { operation, query, body } satisfies AdminRequest).finally(() => changes.value++)
}

const lists = {
  users: ['list-users', 'ListUsers'],
  groups: ['groups', 'ListGroups'],
  policies: ['list-canned-policies', 'ListUserPolicies'],
} as const
export type Kind = keyof typeof lists
export const mayList = (kind: Kind): boolean => may(lists[kind][1])

export const namesOf = async (kind: 'users' | 'policies', abort: AbortSignal): Promise<string[]> =>
  Object.keys(await read<object>(lists[kind][0], {}, abort))

/** A user of single sign-on has a digest as its name, and the person's name need not be unique. */
export const labelOf = (name: string, signOnName?: string): string => (signOnName ? `${signOnName} (${name.slice(0, 12)}…)` : name)

/** Returns the labels by name, sorted by name. There are none if the session may not read the list. */
export function useLabels(kind: Kind): FetchState<Map<string, string>> {
  async function load(abort: AbortSignal): Promise<Map<string, string>> {
    const found = mayList(kind) ? await read<string[] | Record<string, Partial<UserInfo>>>(lists[kind][0], {}, abort) : []
    const labels = Array.isArray(found)
      ? found.map((name) => [name, name] as const)
      : Object.entries(found).map(([name, { signOnName }]) => [name, labelOf(name, signOnName)] as const)
    return new Map(labels.sort(([a], [b]) => (a < b ? -1 : 1)))
  }
  return useFetched(load, [kind], changes.value)
}

interface Extras {
  /** An option with an empty value is omitted. */
  readonly options?: Readonly<Record<string, string | undefined>>
  /** The document that the command reads from INPUT_FILE. */
  readonly input?: string
}

/** A change, with the equivalent `mc admin` command. */
export function step(command: string, names: readonly string[], perform: Step['perform'], { options = {}, input }: Extras = {}): Step {
  const flags = Object.entries(options).flatMap(([name, value]) => option(name, value))
  return { program: 'mc', words: ['admin', ...command.split(' '), ...flags, ...operands(MC_ALIAS, ...names)], input, perform }
}

/** The command asks for the secret key, which thus stays off the screen and out of the shell's history. */
export const savedUser = (accessKey: string, secretKey: string, status: Status): Step => ({
  ...step('user add', [accessKey], () => change('PUT add-user', { accessKey }, { secretKey, status })),
  what: text.steps.user(accessKey),
})

export const savedPolicy = (name: string, document: string): Step => ({
  ...step('policy create', [name, INPUT_FILE], () => change('PUT add-canned-policy', { name }, document), { input: document }),
  what: text.steps.policy(name),
})

export function attachment(isAdded: boolean, policy: string, kind: 'user' | 'group', name: string): Step {
  const verb = isAdded ? 'attach' : 'detach'
  const body = { policies: [policy], [kind]: name }
  const perform = () => change(`POST idp/builtin/policy/${verb}`, {}, body)
  return { ...step(`policy ${verb}`, [policy], perform, { options: { [kind]: name } }), what: text.steps[verb](policy) }
}

/** Without members, it creates or deletes the group. */
export const membership = (isAdded: boolean, group: string, ...members: string[]): Step =>
  step(`group ${isAdded ? 'add' : 'rm'}`, [group, ...members], () =>
    change('PUT update-group-members', {}, { group, members, isRemove: !isAdded }),
  )
