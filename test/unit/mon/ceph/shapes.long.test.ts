// Every command that Sepiola describes, against the recorded results of real Ceph and of earlier versions of Sepiola.
import { beforeAll, expect, test } from 'vitest'
import { EMPTY_BYTES, errno } from '../../../../src/base/mod.ts'
import { NEUTRAL_KEYS, objectsAt } from '../../../../src/mon/ceph/commands/shapes/neutral.ts'
import { commandOf, type Finding, findingsOf, unlisted, unobserved } from '../../../ceph-shapes/compare.ts'
import { RELEASES, type Release, readRecording } from '../../../ceph-shapes/recordings.ts'
import { describedCommands, ownSender, startSepiola, wireSender } from '../../../ceph-shapes/sepiola.ts'
import { commandSteps, type Results, runSteps } from '../../../ceph-shapes/session.ts'
import { differencesOf } from '../../../ceph-shapes/shape.ts'

const RECORD = "run 'npm run tool -- ceph-shapes --record' twice, with the programs of Ceph 16 and then of Ceph 20 first on PATH"

let findings: Finding[]
let ownResults: Results
/** The described commands that have no step, other than those that are described only to be refused with a hint. */
const uncovered = new Set<string>()

/** Sends Sepiola the arguments that a release was sent. */
async function replay(release: Release): Promise<Finding[]> {
  const recorded = readRecording(release)
  await using cluster = await startSepiola()
  using sender = wireSender(cluster)
  const described = await describedCommands(sender)
  const prefixes = described.map(({ prefix }) => prefix)
  const results = await runSteps(sender, { commandOf: ({ id }) => recorded.get(id)?.args })
  const covered = new Set(commandSteps.map(({ line }) => commandOf(line, prefixes)))
  for (const { prefix, isHidden } of described.filter((command) => !covered.has(command.prefix))) {
    const refusal = /^(rbd|fs subvolume|fs quiesce)/.test(prefix) ? errno.EINVAL : errno.EOPNOTSUPP
    if (!isHidden || (await sender.send({ prefix }, EMPTY_BYTES))?.code !== -refusal) uncovered.add(prefix)
  }
  return findingsOf(release, recorded, results, prefixes)
}
async function askAsSepiola(): Promise<Results> {
  await using cluster = await startSepiola()
  await using sender = await ownSender(cluster)
  return await runSteps(sender)
}

beforeAll(async () => {
  const [own, ...ofReleases] = await Promise.all([askAsSepiola(), ...RELEASES.map(replay)])
  ownResults = own
  findings = ofReleases.flat()
})

test('every described command has a step', () => {
  expect([...uncovered], `add a line for each of these commands to test/ceph-shapes/steps.ts, then ${RECORD}`).toEqual([])
})

test.each(RELEASES)('every step is recorded for Ceph %i', (release) => {
  const recorded = readRecording(release)
  const missing = commandSteps.map(({ id }) => id).filter((id) => !recorded.has(id))
  const advice = `${RECORD}. If Ceph has no such command, add the line ["STEP",null] to test/corpus/mon/shapes/ceph-${release}.jsonl instead`
  expect(missing, advice).toEqual([])
})

test("Ceph's clients get Ceph's return codes, keys and types, except for the listed differences", () => {
  const advice = `correct the command, or adapt its reply in src/mon/ceph/commands/shapes. If the difference is deliberate, add it to test/ceph-shapes/differences.ts and run 'npm run gen'`
  expect(unlisted(findings), advice).toEqual([])
})

test('every listed difference is observed', () => {
  expect(unobserved(findings), "remove these from test/ceph-shapes/differences.ts, and run 'npm run gen'").toEqual([])
})

test("every neutral key is a key of Ceph that Sepiola's own output lacks", () => {
  const ofCeph = RELEASES.map(readRecording)
  const stale = NEUTRAL_KEYS.flatMap(({ places, values }) => {
    const objectsIn = (results: Results) =>
      [...results.values()].flatMap((result) => (places[result?.args.prefix ?? ''] ?? []).flatMap((path) => objectsAt(result?.shape, path)))
    const [ceph, own] = [ofCeph.flatMap(objectsIn), objectsIn(ownResults)]
    return Object.keys(values).filter((key) => !ceph.some((object) => key in object) || own.every((object) => key in object))
  })
  expect(stale, 'remove these from src/mon/ceph/commands/shapes/neutral.ts').toEqual([])
})

test("Sepiola's own clients keep the return codes, keys and types that they have been given", () => {
  const broken = [...readRecording('sepiola')].flatMap(([id, before]) => {
    const now = ownResults.get(id)
    // A command that used to fail may succeed.
    if (!before || now === undefined || (before.code !== 0 && now?.code === 0)) return []
    return (now ? differencesOf(id, before, now) : ['no command']).map((text) => `${id}: ${text}`)
  })
  expect(broken, "programs depend on these; give only Ceph's clients the new shape, in src/mon/ceph/commands/shapes").toEqual([])
})

test('the comparison notices another code, a missing key and another type, but no added key', () => {
  const expected = { code: 0, shape: { pools: [{ id: 0, name: '' }], temp: [] } } as const
  const differences = (code: number, shape: object): string[] => differencesOf('step', expected as never, { code, shape } as never)
  expect(differences(0, { pools: [{ id: 0, name: '', more: false }], temp: [0] })).toEqual([])
  expect(differences(0, { pools: [{ id: '' }], temp: {} })).toEqual(['type of pools[].id', 'no pools[].name', 'type of temp'])
  expect(differences(-errno.EINVAL, expected.shape)).toEqual(['code of step'])
})
