// The rule of docs/reference/s3-administration.md: no chain of up to three calls gives a caller more than its documented grants.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { RadosError } from '../../../../src/librados/mod.ts'
import { type Store, startRgw } from '../../../../src/rgw/mod.ts'
import { atLeast, sized } from '../../../support/size.ts'
import { Bench, type Snapshot } from './bench.ts'
import { almighty, callerUsers, type Kind, kinds } from './callers.ts'
import { callsOf, harmless, operationsOf } from './calls.ts'
import { makeCallsCheap } from './cheap-calls.ts'
import { grants } from './grants.ts'
import { type Outcome, type Plan, Search } from './search.ts'
import { buildWorld } from './world.ts'

const ALL = Number.POSITIVE_INFINITY
/** The second and third calls take too long for the runs, which therefore make a sample of them. SEPIOLA_ALL_CHAINS=1 makes all calls. */
const makesAllCalls = process.env['SEPIOLA_ALL_CHAINS'] === '1'
const plan: Plan = makesAllCalls
  ? { calls: [ALL, ALL, ALL], isThorough: true }
  : sized({
      short: { calls: [ALL, 20, 10] },
      release: { calls: [ALL, 300, 100], isThorough: true },
      campaign: { calls: [ALL, ALL, 1000], isThorough: true },
    })
const callers = Object.entries(kinds).filter((_, n) => makesAllCalls || atLeast('release') || n % 11 === 0)
const SEARCH_TIMEOUT_MS = 3_600_000

beforeAll(makeCallsCheap)

interface World extends AsyncDisposable {
  readonly bench: Bench
  search(kind: Kind, plan: Plan): Promise<Outcome>
}
async function openWorld(start: typeof startRgw): Promise<World> {
  const bench = await Bench.start(start)
  const store: Store = await buildWorld(bench, callerUsers)
  const initial: Snapshot = bench.snapshot()
  return {
    bench,
    search(kind, given) {
      bench.restore(initial)
      return new Search(bench, store, kind).run(given)
    },
    [Symbol.asyncDispose]: () => store.stop().then(() => bench.stop()),
  }
}

describe('this version', () => {
  let world: World
  beforeAll(async () => {
    world = await openWorld(startRgw)
  })
  afterAll(() => world[Symbol.asyncDispose]())
  const exercised = (): string[] => [...new Set(callsOf(world.bench, 'solo', 'solo').map(({ operation }) => operation))]

  test('every operation is either searched or known to be harmless', () => {
    expect([...exercised(), ...Object.values(harmless).flat()].sort()).toEqual(operationsOf(world.bench).sort())
  })

  test("the test's grants are the rows of the manual's table", () => {
    const section =
      readFileSync(join(import.meta.dirname, '../../../../docs/reference/s3-administration.md'), 'utf8').split(
        '## Grants that hand out rights',
      )[1] ?? ''
    const rows = section.split('\n').filter((line) => line.startsWith('| '))
    const starts = Object.values(grants).map(({ row }) => `| ${row}`)
    expect(rows.slice(1).map((line, index) => line.slice(0, starts[index]?.length))).toEqual(starts)
  })

  if (atLeast('release'))
    test('every searched operation succeeds for some caller, so no refusal is due to a malformed call', async () => {
      const outcomes: Outcome[] = []
      for (const kind of [...almighty, kinds["an account's root"] as Kind, kinds['a Swift subuser'] as Kind])
        outcomes.push(await world.search(kind, { calls: [ALL] }))
      outcomes.push(await world.search(kinds['oidc-provider=write'] as Kind, { calls: [ALL, ALL] }))
      expect(outcomes.flatMap(({ gains }) => [...gains])).toEqual([])
      expect(exercised().filter((operation) => !outcomes.some(({ succeeded }) => succeeded.has(operation)))).toEqual([])
    })

  if (atLeast('release'))
    test('the search notices a gain that takes three calls', async () => {
      const { gains } = await world.search(
        { user: 'main-founder', may: ['* a member of main', 'changes a common role'] },
        { calls: [ALL, ALL, ALL] },
      )
      expect(gains.get('reads solo')).toBe('iam CreateRole on fresh, then iam PutRolePolicy on fresh, then iam AssumeRole on fresh')
    })

  test.for(callers)('%s gains nothing beyond its grants', { timeout: SEARCH_TIMEOUT_MS }, async ([, kind]) => {
    const { gains, counts } = await world.search(kind, plan)
    expect(Object.fromEntries(gains), JSON.stringify(counts)).toEqual({})
  })
})

/** Loads a release's gateway, and has it accept the errors of the pools in memory as those of its own RADOS client. */
async function gatewayOf(folder: string): Promise<typeof startRgw> {
  const load = (name: string) => import(pathToFileURL(join(folder, 'dist', name)).href)
  const theirs = (await load('librados.js')).RadosError
  const base = Object.getPrototypeOf(theirs)
  function hasInstance(this: { prototype: object }, error: object): boolean {
    return Object.prototype.isPrototypeOf.call(this.prototype, error instanceof RadosError ? Object.create(theirs.prototype) : error)
  }
  Object.defineProperty(base, Symbol.hasInstance, { value: hasInstance, configurable: true })
  return (await load('rgw.js')).startRgw
}

if (atLeast('release'))
  test('the same search finds the three escalations of release 0.1.2', async ({ skip }) => {
    // This module requires the built program, which the short run can do without.
    const { previousRelease } = await import('../../../support/previous-release.ts')
    const { folder, whyNot } = await previousRelease('9d14cb47')
    if (whyNot) return skip(whyNot)
    await using world = await openWorld(await gatewayOf(folder))
    const gainsOf = async (name: string, ...calls: number[]): Promise<object> =>
      Object.fromEntries((await world.search(kinds[name] as Kind, { calls, withoutDashboard: true })).gains)

    expect(await gainsOf("an account's root", ALL)).toMatchObject({
      'holds the capability usage=read': 'iam CreateAccessKey on red-operator',
    })
    expect(await gainsOf("an admin's expiring key", ALL)).toMatchObject({
      'outlives itself': expect.stringMatching(/^admin /),
      'issues a key': expect.stringMatching(/^admin /),
      'sees a stored key': expect.stringMatching(/^admin /),
    })
    expect(await gainsOf("consoleAdmin in an admin's account", ALL, ALL)).toMatchObject({
      'is the root of main': expect.stringMatching(/^mc .*, then iam CreateAccessKey on main\b/),
    })
  })
