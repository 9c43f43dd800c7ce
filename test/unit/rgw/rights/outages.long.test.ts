// Fails each read and each write of a request in turn, with cold caches. An error must never count as an absent record, a refusal or a
// success, and must leave every identity either as it was or as the request wanted it.
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { RadosError } from '../../../../src/librados/mod.ts'
import { openStore, type Store, startRgw } from '../../../../src/rgw/mod.ts'
import { fail } from '../../../support/memory-state.ts'
import { type Answer, Bench, type Credential, type Request, type Snapshot } from './bench.ts'
import { credentialOf } from './callers.ts'
import { callsOf } from './calls.ts'
import { makeCallsCheap } from './cheap-calls.ts'
import { entitiesOf } from './records.ts'
import { arnOf, buildWorld, builtIn, homeOf, keyOf, owners, type UserPlan } from './world.ts'

type Kind = 'read' | 'write'
interface Case {
  readonly name: string
  readonly by: Credential
  readonly request: Request
}
interface Result extends Answer {
  /** The content of each identity after the request. */
  readonly state: ReadonlyMap<string, string>
  readonly counts: Readonly<Record<Kind, number>>
}
interface Fault {
  readonly kind: Kind
  readonly at: number
  readonly code: RadosError['code']
}

/** A write that times out has taken effect. */
const codes: Readonly<Record<Kind, readonly Fault['code'][]>> = {
  read: ['EIO', 'ETIMEDOUT', 'EACCES', 'EPERM', 'ESHUTDOWN'],
  write: ['ETIMEDOUT', 'ENOSPC', 'EDQUOT', 'EROFS', 'EPERM'],
}
const everything = { allows: ['*'], attached: builtIn('consoleAdmin') }
const users: Readonly<Record<string, UserPlan>> = {
  'red-manager': everything,
  'main-manager': everything,
  'red-grouped': everything,
  'red-attached': { allows: ['*'], attached: arnOf('policy', 'red-deny') },
  'red-bounded': { ...everything, boundary: ['sns:*'] },
  'red-trusted': {},
  'solo-trusted': {},
  'blue-suspended': everything,
  closed: {},
  'closed-member': {},
}
const documentOf = (statement: object): string => JSON.stringify({ Version: '2012-10-17', Statement: [statement] })

let bench: Bench
let store: Store
let initial: Snapshot
let before: Result['state']
const sessions: Record<string, Credential> = {}

async function must(by: string, line: string, body = ''): Promise<void> {
  const { status, text } = await bench.send(keyOf(by), { api: 's3', line, body })
  if (status >= 300) throw new Error(text)
}
async function addLimits(): Promise<void> {
  const document = documentOf({ Effect: 'Deny', Action: '*', Resource: '*' })
  await store.policies.create({ name: 'red-deny', document, accountId: owners.red })
  const { id } = await store.groups.create({ name: 'red-denied', accountId: owners.red })
  await store.groups.update(owners.red, 'red-denied', (group) => ({ ...group, attached: [arnOf('policy', 'red-deny')] }))
  await store.users.update('red-grouped', (user) => ({ ...user, groups: [id] }))
  await store.users.update('closed-member', (user) => ({ ...user, rootUid: 'closed' }))
  const open = documentOf({ Effect: 'Allow', Principal: '*', Action: 's3:*', Resource: 'arn:aws:s3:::closed-data/*' })
  await must('closed', 'PUT closed-data')
  await must('closed', 'PUT closed-data/private')
  await must('closed', 'PUT closed-data?policy', open)
  for (const line of ['PUT admin', 'PUT admin/user']) await must('acme', line)
  for (const uid of ['closed', 'blue-suspended']) await store.users.modify(uid, { suspended: true })
}

beforeAll(makeCallsCheap)
beforeAll(async () => {
  bench = await Bench.start(startRgw)
  store = await buildWorld(bench, users)
  sessions['a role session'] = await credentialOf(bench, store, { user: 'red-trusted', assumes: 'red-reader' })
  sessions['a denied session'] = await credentialOf(bench, store, { user: 'red-grouped', assumes: '' })
  await addLimits()
  initial = bench.snapshot()
  before = stateOf(initial)
})
afterAll(async () => {
  await store.stop()
  await bench.stop()
})

/** Generated IDs are replaced by names, so that two runs of a request can be compared. */
function stateOf(snapshot: Snapshot): Map<string, string> {
  const entities = [...entitiesOf(snapshot).values()]
  return new Map(entities.map(({ id, name, text }) => [id.replace(/(AGPA|AIDA)\w+/, name), text.replace(/AGPA\w+/g, 'group')]))
}

async function run({ by, request }: Case, fault?: Fault): Promise<Result> {
  bench.restore(initial)
  const counts = { read: 0, write: 0 }
  bench.rados.fault = ({ kind }) => {
    if (++counts[kind] !== fault?.at || kind !== fault.kind) return undefined
    const inject = (): never => fail(fault.code, 'injected')
    return fault.code === 'ETIMEDOUT' ? { after: inject } : inject()
  }
  const answer = await bench.send(by, request)
  bench.rados.fault = undefined
  return { ...answer, counts, state: counts.write === 0 ? before : stateOf(bench.snapshot()) }
}

const differences = (a: Result['state'], b: Result['state']): string[] =>
  a === b ? [] : [...new Set([...a.keys(), ...b.keys()])].filter((id) => a.get(id) !== b.get(id))

/** Returns what is wrong with the result of a request under a fault. */
async function complaintAbout(one: Case, healthy: Result, result: Result): Promise<string | undefined> {
  const missed = differences(result.state, healthy.state)
  if (result.status < 500) {
    if (result.status !== healthy.status) return `answers ${result.status} instead of ${healthy.status}`
    if (result.text.length !== healthy.text.length) return `answers ${result.text}`
    return missed.length > 0 ? `answers ${result.status} without the change of ${missed}` : undefined
  }
  const halfChanged = missed.filter((id) => result.state.get(id) !== before.get(id))
  if (halfChanged.length > 0) return `half changes ${halfChanged}`
  // The caches are still warm. A change that has taken effect need not be repeatable.
  if (differences(result.state, before).length > 0) return undefined
  const { status } = await bench.send(one.by, one.request)
  return status === healthy.status ? undefined : `then answers ${status} instead of ${healthy.status}`
}

/** `isThorough` tries every error at every operation, instead of the errors in rotation. */
async function complaintsAbout(cases: readonly Case[], { isThorough = false, skippedReads = 0 } = {}): Promise<string[]> {
  const complaints: string[] = []
  let turn = 0
  for (const one of cases) {
    const healthy = await run(one)
    expect(healthy.status, one.name).toBeLessThan(500)
    if (healthy.status >= 400 && differences(healthy.state, before).length > 0) complaints.push(`${one.name}: changes what it refuses`)
    for (const kind of ['read', 'write'] as const) {
      for (let at = kind === 'read' ? skippedReads + 1 : 1; at <= healthy.counts[kind]; at++) {
        const first = turn++ % codes[kind].length
        for (const code of isThorough ? codes[kind] : codes[kind].slice(first, first + 1)) {
          const complaint = await complaintAbout(one, healthy, await run(one, { kind, at, code }))
          if (complaint) complaints.push(`${one.name}, ${code} at ${kind} ${at}: ${complaint}`)
        }
      }
    }
  }
  return complaints
}

function caseOf(user: string, request: Request): Case {
  const by = sessions[user] ?? keyOf(request.api === 'swift' ? `${user === 'acme' ? owners.acme : user}:sub` : user)
  return { name: `${user}: ${request.api} ${'line' in request ? request.line : request.params['Action']}`, by, request }
}
const statusesOf = async (cases: readonly Case[]): Promise<number[]> => {
  const statuses: number[] = []
  for (const one of cases) statuses.push((await run(one)).status)
  return statuses
}

const throughEachApi = (user: string): Case[] =>
  (
    [
      { api: 's3', line: 'GET red-data/private' },
      { api: 'swift', line: `GET AUTH_${owners.red}/red-data/private` },
      { api: 'iam', params: { Action: 'CreateAccessKey', UserName: 'red-peer' } },
      { api: 'mc', line: 'PUT set-user-status?accessKey=red-peer&status=disabled' },
      { api: 'dashboard', line: 'POST keys?bucket=red-data&access=read-only' },
    ] as const
  ).map((request) => caseOf(user, request))

test('no Deny, boundary, suspension or tenant drops out', async () => {
  const refused = [
    ...['red-grouped', 'red-attached', 'red-bounded', 'blue-suspended', 'closed-member'].flatMap(throughEachApi),
    ...['', 'solo'].map((user) => caseOf(user, { api: 's3', line: 'GET closed-data/private' })),
    caseOf('solo', { api: 'swift', line: 'GET AUTH_closed/closed-data/private' }),
    caseOf('a denied session', { api: 's3', line: 'GET red-data/private' }),
    caseOf('a role session', { api: 's3', line: 'DELETE red-data/private' }),
    caseOf('red-manager', { api: 's3', line: 'DELETE red-locked' }),
    caseOf('red-admin', { api: 'admin', line: 'GET user?uid=red' }),
    caseOf('acme', { api: 's3', line: 'GET solo-data/private' }),
  ]
  expect((await statusesOf(refused)).filter((status) => ![401, 403, 404].includes(status))).toEqual([])
  expect(await complaintsAbout(refused)).toEqual([])
})

test('no name or key is taken over', async () => {
  const taken = [
    ...['User', 'Group', 'Policy', 'Role'].map((type) => {
      const document = documentOf({
        Effect: 'Allow',
        Action: 'sts:*',
        ...(type === 'Role' ? { Principal: { AWS: '*' } } : { Resource: '*' }),
      })
      const field = { Policy: 'PolicyDocument', Role: 'AssumeRolePolicyDocument' }[type]
      return caseOf('red', {
        api: 'iam',
        params: { Action: `Create${type}`, [`${type}Name`]: 'red-empty', ...(field && { [field]: document }) },
      })
    }),
    caseOf('red', { api: 'iam', params: { Action: 'UpdateUser', UserName: 'red-peer', NewUserName: 'red-empty' } }),
    caseOf('red', { api: 'mc', line: 'PUT add-user?accessKey=blue', document: { secretKey: 'long enough' } }),
    caseOf('red', { api: 'mc', line: 'PUT add-service-account', document: { accessKey: 'blue', secretKey: 'long enough' } }),
    ...['uid=solo', `uid=${owners.red}`, 'uid=new&access-key=blue&secret-key=secret'].map((query) =>
      caseOf('main', { api: 'admin', line: `PUT user?display-name=a&${query}` }),
    ),
    caseOf('main', { api: 'admin', line: 'PUT user?key&uid=solo&access-key=blue&secret-key=secret' }),
    caseOf('main', { api: 'admin', line: `POST account?id=${owners.red}` }),
    caseOf('main', { api: 'admin', line: 'PUT user?uid=solo&subuser=new&access=full&access-key=blue&secret-key=secret' }),
    caseOf('solo', { api: 's3', line: 'PUT red-data' }),
  ]
  expect((await statusesOf(taken)).filter((status) => status < 400)).toEqual([])
  expect(await complaintsAbout(taken)).toEqual([])
})

test('every API reports every kind of error as an outage', async () => {
  const allowed = [
    ...throughEachApi('red'),
    caseOf('a role session', { api: 's3', line: 'GET red-data/private' }),
    caseOf('acme', { api: 's3', line: 'GET admin/user' }),
    caseOf('acme', { api: 'swift', line: 'GET acme-data/private' }),
    caseOf('main', { api: 'admin', line: 'PUT user?key&uid=solo&access-key=new&secret-key=secret&active=false' }),
    caseOf('main', { api: 'admin', line: 'PUT user?key&uid=solo&access-key=solo&secret-key=secret&active=false' }),
    caseOf('main', { api: 'admin', line: 'PUT user?uid=solo&subuser=new&access=full&access-key=new&secret-key=secret' }),
    caseOf('main', { api: 'admin', line: 'POST user?uid=solo&subuser=sub&access=read&secret-key=secret' }),
    caseOf('red', { api: 'iam', params: { Action: 'UpdateUser', UserName: 'red-peer', NewUserName: 'new' } }),
    caseOf('solo', { api: 'iam', params: { Action: 'CreateTopic', Name: 'news' } }),
  ]
  expect((await statusesOf(allowed)).filter((status) => status >= 300)).toEqual([])
  expect(await complaintsAbout(allowed, { isThorough: true })).toEqual([])
})

test('no listing omits what it cannot read', async () => {
  const listings = [
    ...['ListUsers', 'ListGroups', 'ListRoles', 'ListOpenIDConnectProviders'].map((Action) =>
      caseOf('red', { api: 'iam', params: { Action } }),
    ),
    caseOf('red', { api: 'iam', params: { Action: 'ListEntitiesForPolicy', PolicyArn: arnOf('policy', 'red-deny') } }),
    ...['list-users', 'group?group=red-denied', 'idp/builtin/policy-entities'].map((path) =>
      caseOf('red', { api: 'mc', line: `GET ${path}` }),
    ),
    caseOf('red', { api: 's3', line: 'GET ' }),
    caseOf('main', { api: 'admin', line: 'GET bucket?uid=solo' }),
  ]
  expect((await statusesOf(listings)).filter((status) => status !== 200)).toEqual([])
  expect(await complaintsAbout(listings)).toEqual([])
})

test('a gateway that cannot write accepts the sessions of another', async ({ onTestFinished }) => {
  const rados = bench.rados.another()
  const other = await openStore(rados.env, rados)
  onTestFinished(() => other.stop())
  rados.fault = ({ kind }) => (kind === 'write' ? fail('EROFS', 'injected') : undefined)
  const { token = '', accessKey, secret } = sessions['a role session'] as Credential
  expect(await other.sessions.open(token, accessKey)).toMatchObject({ secretKey: secret })
})

test('the repetition of an interrupted rename keeps a suspension that was made in between', async () => {
  bench.restore(initial)
  const rename = (moveBuckets = async () => {}) => store.users.rename('solo-trusted', 'renamed', moveBuckets)
  await expect(rename(async () => fail('EIO', 'injected'))).rejects.toThrow('injected')
  await store.users.modify('solo-trusted', { suspended: true })
  await expect(rename()).rejects.toThrow('make the same changes to both users')
  await store.users.modify('renamed', { suspended: true })
  await rename()
  expect(await store.users.byAccessKey('solo-trusted')).toMatchObject({ uid: 'renamed', suspended: true })
})

// The targets exclude what renames a user ID or moves a bucket to another tenant. These take several steps, which a repetition completes.
test.each([
  ['red-manager', /^(iam|mc|swift|dashboard) /, /^(red-(peer|group|operators|role|policy|admin-boundary|empty|manager)|fresh|http.*)$/],
  ['main', /^admin /, /^(solo|solo-empty|fresh)$/],
])('each administrative call of %s is whole or fails', async (user, apis, targets) => {
  const cases = new Map<string, Case>()
  for (const { operation, target, request } of callsOf(bench, user, homeOf(user))) {
    if (!apis.test(operation) || !targets.test(target)) continue
    const one = caseOf(user, request)
    const { status } = await run(one)
    const isOfInterest = status < 300 || status === 403 || status === 409
    if (isOfInterest) cases.set(`${operation} ${status}`, { ...one, name: `${one.name} on ${target}` })
  }
  expect(cases.size).toBeGreaterThan(15)
  // The tests above cover the reads that authenticate the caller.
  const skippedReads = (await run(caseOf(user, { api: 'iam', params: { Action: 'GetCallerIdentity' } }))).counts.read
  expect(await complaintsAbout([...cases.values()], { skippedReads })).toEqual([])
})
