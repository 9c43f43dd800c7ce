// The scenarios of the sweep of the backup commands. After each run, nothing intact may have been deleted, and the command must have been
// right or have failed. The checks read the bucket's files directly, so they apply to any release.
import { ok, deepStrictEqual as same } from 'node:assert'
import { Repository, verifyBackups } from '../../src/backup/mod.ts'
import { slotsOf } from '../../src/backup/repository/chunk-index.ts'
import { utf8 } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { memoryTarget } from '../support/memory-target.ts'
import { type Outcome, type Sweep, sweep, WRONG_ANSWERS, type WrongAnswers } from '../support/wrong-answers.ts'
import type { MemoryBucket } from './bucket.ts'

type Files = Map<string, Uint8Array>

/** The commands under test. Each rejects if the command fails with an error. */
export interface Subject {
  /** Release 0.1.2 sends DELETEs for missing files even if all answers are right, so they do not count against it. */
  readonly deletesBlindly?: boolean
  /** Replaces about half of the cluster's data. */
  change(): Promise<void>
  /** Creates the repository too, if it finds none. @returns the backup's ID. */
  create(): Promise<string>
  verify(repair: boolean): Promise<{ problems: readonly string[]; backups: readonly { id: string; damaged: readonly string[] }[] }>
  /** Keeps the last backup. */
  prune(): Promise<{ kept: readonly string[]; removed: readonly string[] }>
  /** Restores the latest backup, and compares the result with the cluster's data. */
  restore(): Promise<{ id: string; isEqual: boolean }>
}

export const PASSPHRASE = 'pass'
export const SCENARIOS = [
  'first create',
  'incremental create',
  'verify',
  'verify --repair',
  'prune',
  'prune without a catalog',
  'prune while locked',
  'restore',
] as const
export type Scenario = (typeof SCENARIOS)[number]

const KEY_FILE = 'sepiola-backup.json'
const LOCK = `locks/${'0'.repeat(32)}`
const env = createNodeEnv()
const { signal } = new AbortController()
const open = (files: Files) => Repository.open(env, memoryTarget(files), PASSPHRASE)

/** @returns the IDs of the backups, after checking that each is whole and that no file is damaged. */
async function wholeBackups(files: Files): Promise<string[]> {
  const { problems, backups } = await verifyBackups(await open(files), { signal })
  same(backups.filter(({ damaged }) => damaged.length > 0).length, 0, 'a backup has lost data')
  same(problems, [], `afterwards ${problems[0]}`)
  return backups.map(({ id }) => id)
}

async function intactChunks(files: Files): Promise<Set<string>> {
  const store = await (await open(files)).openChunks()
  const ids = new Set<string>()
  for (const pack of store.index.packs)
    for (const slot of (await store.scan(pack, slotsOf(pack))).intact.keys()) ids.add(store.index.idAt(slot))
  return ids
}

/** Makes three backups with right answers. @returns a function that sweeps a scenario. */
export async function prepareSweep(subject: Subject, bucket: MemoryBucket, wrong: WrongAnswers) {
  await Repository.create(env, memoryTarget(bucket.files), PASSPHRASE, 1)
  const ids: string[] = []
  const dataPacks: string[] = []
  for (let n = 0; n < 3; n++) {
    const before = new Set(bucket.files.keys())
    await subject.change()
    ids.push(await subject.create())
    const added = [...bucket.files].filter(([path]) => !before.has(path)).sort(([, a], [, b]) => b.length - a.length)
    dataPacks.push(added[0]?.[0] as string)
  }
  const [intact, latest] = [new Map(bucket.files), ids[2] as string]
  const keeps = async (files: Files, wanted: readonly string[]): Promise<string[]> => {
    same(files.get(KEY_FILE), intact.get(KEY_FILE), 'the key file was replaced')
    const found = await wholeBackups(files)
    for (const id of wanted) ok(found.includes(id), 'a backup is gone')
    return found
  }

  // One pack is missing, and another has a damaged chunk.
  const [lostPack, harmedPack] = dataPacks as [string, string]
  const harmed = new Map([...intact].filter(([path]) => path !== lostPack))
  harmed.set(harmedPack, (intact.get(harmedPack) as Uint8Array).with(40, (intact.get(harmedPack)?.[40] as number) ^ 1))
  const survivors = await intactChunks(harmed)

  const plan = <T>(
    start: Files,
    act: () => Promise<T>,
    check: (files: Files, outcome: Outcome<T>) => Promise<unknown>,
  ): Sweep<Files, T> => ({
    prepare() {
      bucket.blindDeletes = []
      return (bucket.files = new Map(start))
    },
    act,
    async check(files, outcome, fault) {
      await check(files, outcome)
      if (!subject.deletesBlindly) same(bucket.blindDeletes, [], 'a DELETE was sent for a missing file')
      if (fault?.kind === 'short page') ok(!outcome.error, `a legal answer failed the command: ${outcome.error?.message}`)
    },
  })
  const pruning = (start: Files) =>
    plan(start, subject.prune, async (files, { value }) => {
      const found = await keeps(files, [latest])
      if (value) same([found, value.kept, value.removed], [[latest], [latest], ids.slice(0, 2)], 'prune reported a wrong result')
    })
  const locked = new Map(intact).set(LOCK, utf8(JSON.stringify({ command: 'create', host: 'other', process: '', renewedMs: 2 ** 46 })))
  const plans: Record<Scenario, Sweep<Files, unknown>> = {
    'first create': plan(new Map(), subject.create, async (files, { value }) => value && same(await wholeBackups(files), [value])),
    'incremental create': plan(intact, subject.create, (files, { value }) => keeps(files, value ? [...ids, value] : ids)),
    verify: plan(
      intact,
      () => subject.verify(false),
      async (files, { value }) => {
        same(files, intact, 'verify changed the repository')
        if (value) same([value.problems, value.backups], [[], ids.map((id) => ({ id, damaged: [] }))], 'verify reported a wrong result')
      },
    ),
    'verify --repair': plan(
      harmed,
      () => subject.verify(true),
      async (files, { value }) => {
        const intact = await intactChunks(files)
        ok(
          [...survivors].every((id) => intact.has(id)),
          'an intact chunk was deleted',
        )
        const after = await verifyBackups(await open(files), { signal })
        same(after.backups.length, ids.length, 'a backup is gone')
        if (!value) return
        const named = value.problems.map((problem) => problem.split(' ')[0]).sort()
        same(
          [named, value.backups, after.problems],
          [[lostPack, harmedPack].sort(), after.backups, []],
          'the repair reported a wrong result',
        )
      },
    ),
    prune: pruning(intact),
    'prune without a catalog': pruning(new Map([...intact].filter(([path]) => path !== 'catalog' && !path.startsWith('copies/')))),
    'prune while locked': plan(
      locked,
      () => subject.prune().catch(() => 'refused'),
      async (files) => {
        for (const path of locked.keys()) ok(files.has(path), path === LOCK ? 'the lock was broken' : 'the lock was ignored')
      },
    ),
    restore: plan(intact, subject.restore, async (files, { value }) => {
      same(files, intact, 'restore changed the repository')
      if (value)
        same(value, { id: latest, isEqual: true }, value.id === latest ? 'intact data was not restored' : 'an older backup was restored')
    }),
  }
  return (scenario: Scenario, only?: Sweep<Files, unknown>['only']) =>
    sweep(wrong, { ...plans[scenario], kinds: [...WRONG_ANSWERS, 'lost write'], only })
}
