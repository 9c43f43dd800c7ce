// Restores generated histories, and compares the result with a model that remembers every write, even if its version has been removed.
import assert from 'node:assert/strict'
import { afterAll, expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { S3Outage } from '../../../../src/s3/client/mod.ts'
import { CHANGES, OUTCOMES, pastKeys, wasPresent } from '../../../../src/s3/restore/mod.ts'
import { xmlDocument } from '../../../../src/s3/xml/mod.ts'
import { hasUsualSeeds, seedsFor } from '../../../support/seeds.ts'
import { bucket, DAY_MS, type Intercept, isWrite, keyOf, requestFor, World } from './harness.ts'

const KEYS = ['a', 'a/', 'a/b', 'a/b/c', 'a/ +%2F&<名>', 'a/../x?versionId=1', 'a//', 'ab', 'z\u{10ffff}']
const EXPIRY_DAYS = 2

interface Write {
  readonly id: string
  readonly atMs: number
  /** Undefined for a deletion. */
  readonly content: string | undefined
  /** A version that was removed by its ID can leave no trace. Any other removal must be noticed. */
  removed?: 'by ID' | 'replaced' | 'expired'
}

class Model {
  readonly writes = new Map<string, Write[]>(KEYS.map((key) => [key, []]))
  readonly world: World
  readonly random: SimRandom
  versioning = ''

  constructor(world: World, seed: number) {
    this.world = world
    this.random = new SimRandom(seed, 'restore')
  }
  pick<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T
  }
  kept(key: string): Write[] {
    return this.writes.get(key)!.filter(({ removed }) => !removed)
  }
  current(key: string): string | undefined {
    return this.kept(key).at(-1)?.content
  }
  /** A version that was removed by its ID counts as never written. */
  contentAt(key: string, atMs: number): string | undefined {
    return this.writes.get(key)!.findLast((write) => write.atMs <= atMs && write.removed !== 'by ID')?.content
  }
  async setVersioning(status: string): Promise<void> {
    await this.world.setVersioning((this.versioning = status))
  }
  #add(key: string, id: string, content: string | undefined): void {
    if (id === 'null') for (const write of this.kept(key)) if (write.id === 'null') write.removed = 'replaced'
    this.writes.get(key)!.push({ id, atMs: this.world.nowMs, content })
  }
  /** The few bodies make versions that differ only in their metadata, or only in their parts. */
  async put(key: string, body = this.pick(['', 'one', 'two', 'three']), note = this.pick(['x', 'y'])): Promise<void> {
    const headers = { 'x-amz-meta-note': note }
    const inParts = body.length > 1 && this.random.below(4) === 0
    const id = await (inParts ? this.world.putParts(key, [body], headers) : this.world.put(key, body, headers))
    this.#add(key, id, `${body}|${note}`)
  }
  async remove(key: string): Promise<void> {
    this.#add(key, await this.world.remove(key), undefined)
  }
  async removeVersion(key: string, write: Write | undefined, why: Write['removed']): Promise<void> {
    if (!write) return
    await this.world.remove(key, write.id)
    write.removed = why
  }

  /** Removes what the lifecycle rule would remove. */
  async expire(kept: number): Promise<void> {
    for (const key of KEYS) {
      const writes = this.kept(key)
      for (const [n, write] of writes.slice(0, -1 - kept).entries())
        if (this.world.nowMs - writes[n + 1]!.atMs >= EXPIRY_DAYS * DAY_MS) await this.removeVersion(key, write, 'expired')
    }
  }

  /** @returns the times of the steps. */
  async generate(): Promise<number[]> {
    const { world, random } = this
    const hazard = this.pick(['none', 'none', 'suspension', 'removals', 'lifecycle'])
    // A deletion without any versioning leaves no trace, so only uploads come first.
    if (hazard === 'suspension') for (const key of KEYS) if (random.below(2) === 0) await this.put(key)
    await this.setVersioning('Enabled')
    const times: number[] = []
    for (let step = 0; step < 45; step++) {
      world.pass(this.pick([0, 0, 1, 1, 400, 1000, DAY_MS / 2]))
      times.push(world.nowMs)
      const key = this.pick(KEYS)
      const choice = random.below(10)
      if (choice < 5) await this.put(key)
      else if (choice < 8) await (this.current(key) !== undefined || hazard !== 'none' ? this.remove(key) : this.put(key))
      else if (hazard === 'suspension') await this.setVersioning(this.versioning === 'Enabled' ? 'Suspended' : 'Enabled')
      else if (hazard === 'removals' && this.kept(key).length > 0) await this.removeVersion(key, this.pick(this.kept(key)), 'by ID')
    }
    await this.setVersioning('Enabled')
    if (hazard === 'lifecycle') {
      const kept = random.below(2)
      const NoncurrentVersionExpiration = { NoncurrentDays: EXPIRY_DAYS, NewerNoncurrentVersions: kept || undefined }
      const Rule = { ID: 'old', Status: 'Enabled', Filter: { Prefix: '' }, NoncurrentVersionExpiration }
      await world.send('PUT', '', { lifecycle: '' }, xmlDocument('LifecycleConfiguration', { Rule }))
      await this.expire(kept)
    }
    this.isSound = hazard === 'none'
    return times
  }
  /** Whether the history has no reason for doubt. */
  isSound = false
}

const changeOf = (from: string | undefined, to: string | undefined) =>
  from === to ? undefined : to === undefined ? 'removed' : from === undefined ? 'returned' : 'changed'
const isChange = (outcome: string | undefined): boolean => CHANGES.some((change) => change === outcome)
const isDoubt = (outcome: string | undefined): boolean => outcome === 'uncertain' || outcome === 'expired'

/** Shortens the pages of listings, so that they end everywhere. */
function withShortPages(world: World, size: number, intercept?: Intercept) {
  const client = world.clientWith(intercept)
  const { documentOnce } = client
  client.documentOnce = (roots, request) => {
    const isListing = request.query?.['versions'] !== undefined
    return documentOnce.call(client, roots, isListing ? { ...request, query: { ...request.query, 'max-keys': `${size}` } } : request)
  }
  return client
}

const seen = new Set<string>()
afterAll(() => {
  if (hasUsualSeeds)
    expect([...seen].sort()).toEqual([...OUTCOMES.filter((one) => one !== 'unreadable' && one !== 'failed'), 'kill', 'race'].sort())
})

test.each(seedsFor({ short: 40, release: 300 }))(
  'a restore reaches the state of the time or names the key, and can be undone (seed %i)',
  async (seed) => {
    await using world = await World.start()
    const model = new Model(world, seed)
    const atMs = model.pick(await model.generate()) - model.random.below(2)
    const prefix = model.pick(['', '', 'a/'])
    const pageSize = model.pick([1, 2, 3, 1000])
    const request = requestFor({ atMs }, prefix)
    const client = withShortPages(world, pageSize)
    const inScope = KEYS.filter((key) => key.startsWith(prefix))

    const listed = await Array.fromAsync(pastKeys({ client, bucket }, { root: request.roots[0]!, atMs, nowMs: world.nowMs }))
    const preview = await world.run(request, undefined, client)
    assert.equal(new Set(listed.map(({ key }) => key)).size, listed.length)
    assert.equal(preview.keys.length, Object.keys(preview.outcomes).length)
    for (const key of KEYS) {
      const outcome = preview.outcomes[key]
      const past = listed.find((one) => one.key === key && wasPresent(one))
      if (!inScope.includes(key)) assert.deepEqual([outcome, past], [undefined, undefined], key)
      else if (isDoubt(outcome)) assert.ok(past?.gap && !model.isSound, key)
      else {
        assert.equal(outcome, changeOf(model.current(key), model.contentAt(key, atMs)), key)
        assert.equal(past && (await world.read(key, past.versionId)), model.contentAt(key, atMs), key)
      }
    }

    // Other clients write after the preview: now, or between the restore's listing and its own write.
    const written = new Set<string>()
    async function interfere(key: string): Promise<void> {
      written.add(key)
      const [body] = model.current(key)?.split('|') ?? []
      const choice = model.random.below(3)
      // Neither a change of the metadata nor an upload with its deletion changes the ETag.
      await model.put(key, choice === 0 ? body : 'late', 'late')
      if (choice === 1) await model.remove(key)
    }
    for (const key of KEYS) if (model.random.below(8) === 0) await interfere(key)
    world.pass(5)

    let result: Awaited<ReturnType<World['run']>> | undefined
    for (let kills = model.random.below(4); !result; kills--) {
      let left = kills > 0 ? model.random.below(6) : Number.POSITIVE_INFINITY
      const killed = new Error('killed')
      const intercept: Intercept = async (sent, send) => {
        if (left < 0) throw killed
        if (!isWrite(sent)) return send()
        const isConditional = sent.headers['if-match'] ?? sent.headers['if-none-match']
        if (isConditional && !written.has(keyOf(sent)) && model.random.below(8) === 0) {
          seen.add('race')
          await interfere(keyOf(sent))
        }
        const response = await send()
        if (--left < 0) throw killed
        if (isConditional && model.random.below(6) === 0) throw new S3Outage('the response was lost', { retriable: true })
        return response
      }
      result = await world.run(request, preview.previewId, withShortPages(world, pageSize, intercept)).catch((error) => {
        if (error !== killed) throw error
        seen.add('kill')
        world.pass(3)
        return undefined
      })
    }

    async function checkRestored({ outcomes }: NonNullable<typeof result>): Promise<void> {
      for (const key of KEYS) {
        const planned = preview.outcomes[key]
        const wanted = model.contentAt(key, atMs)
        const isRestored = isChange(planned) && !written.has(key)
        assert.equal(await world.read(key), isRestored ? wanted : model.current(key), key)
        const ids = await world.versionsOf(key)
        assert.deepEqual(
          ids.slice(isRestored ? 1 : 0).reverse(),
          model.kept(key).map(({ id }) => id),
          `the versions of ${key}`,
        )
        const isSkipped = written.has(key) && inScope.includes(key) && !isDoubt(planned) && model.current(key) !== wanted
        assert.equal(outcomes[key], isSkipped ? 'skipped' : planned, key)
        if (outcomes[key]) seen.add(outcomes[key])
      }
    }
    await checkRestored(result)
    const again = await world.run(request, preview.previewId, client)
    await checkRestored(again)
    assert.ok(!Object.entries((await world.run(request)).outcomes).some(([key, outcome]) => isChange(outcome) && !written.has(key)))

    if (again.undoMs === undefined) return assert.ok(!Object.values(again.outcomes).some(isChange))
    const undone = await world.previewAndRestore(requestFor({ atMs: again.undoMs }, prefix), client)
    assert.ok(again.undoMs >= Number.parseInt(preview.previewId, 10))
    for (const key of inScope) {
      if (isDoubt(undone.outcomes[key])) assert.ok(written.has(key) && !model.isSound, key)
      else assert.equal(await world.read(key), model.contentAt(key, again.undoMs), `${key} after the undo`)
    }
  },
)
