// Mutants of the write path through an OSD and its block store. Bugs that affect only the store must be detected by the store's own
// simulations, which cut power far more often than a cluster run can.
import { type Mutant, where } from './plant.ts'

const onBlocks = where({ where: ({ store }) => store === 'block' })
const inTakeOvers = where({ where: ({ theme }) => theme === 'takeOvers' })
const inLives = where({ tests: 'test/unit/store/crash-cycles.long.scaled.test.ts' })
const inShrinks = where({ tests: 'test/unit/store/shrink.test.ts' })
const inReplays = where({ tests: 'test/unit/store/replay.test.ts' })
const inUpgrades = where({ tests: 'test/unit/store/upgrade.long.test.ts' })
const inSegments = where({ tests: 'test/unit/osd/disk/log-segments.test.ts' })
const at = (file: string): string => `src/store/block/${file}.ts`

const bugs: readonly Mutant[] = [
  onBlocks('the log of a block store is not synced', at('log'), '      await file.sync()\n', ''),
  inTakeOvers(
    'a replica replies before the sync',
    'src/osd/pg/replicate.ts',
    '  interval.queue(addPersistOps(ops, core, core.map.epoch, aside), reply,',
    '  reply()\n  interval.queue(addPersistOps(ops, core, core.map.epoch, aside), undefined,',
  ),
  onBlocks(
    'peering, recovery and scrub read objects without applying deferred writes',
    at('store'),
    '      this.#transactions.deferredApply.applyAll()\n      this.#state.cache.makeRecords()\n',
    '      this.#state.cache.makeRecords()\n',
    { file: at('store'), find: '    this.#transactions.deferredApply.applyFor(cid, oid)\n', put: '' },
  ),
  onBlocks(
    'a split or a clone overtakes deferred writes',
    at('transactions'),
    '      this.deferredApply.applyAll()\n      const ran',
    '      const ran',
  ),
  inLives(
    'blocks are freed before the checkpoint',
    at('block-changes'),
    '      freed.push(block)\n',
    '      state.allocator.free(block, 1)\n',
  ),
  inLives('a checkpoint does not sync the blocks', at('checkpoint'), 'if (runs.length > 0) await file.sync()', ''),
  inLives('a checkpoint overwrites blocks before the log is durable', at('checkpoint'), '  await cut.durable\n', ''),
  inLives(
    'the memory of logged blocks is reused before they are written in place',
    at('checkpoint'),
    '  const runs = blockRuns(blocks)\n',
    '  const runs = blockRuns(blocks)\n  blocks.release()\n',
  ),
  inShrinks(
    'a block that was overwritten after it was copied is relocated',
    at('block-changes'),
    'if (copied?.size)',
    'if (copied && false)',
    { file: at('block-changes'), find: ' && number < this.#ceiling', put: '' },
  ),
  inShrinks(
    'a relocated block forgets that it is shared',
    at('block-changes'),
    '    if (refs > 1) this.#setRefs(block, refs)\n    this.#taken.push(block)',
    '    this.#taken.push(block)',
  ),
  inShrinks(
    'a block is relocated for only some of its objects',
    at('execution'),
    'works.length !== this.blocks.refsOf(from)',
    'works.length === 0',
  ),
  inLives('a checkpoint omits deferred writes', at('checkpoint'), 'if (this.#log.isNeeded) this.#applyAll()', ''),
  inLives(
    'a frame is synced before the data that it has placed is written',
    at('log'),
    'if (written.length > 0) await Promise.all(written)',
    '',
  ),
  inLives('the log is overwritten before its checkpoint', at('log'), '    if (this.otherHalfNeedsCheckpoint) return false\n', ''),
  inLives(
    'a replay allocates blocks that a spilled record occupies',
    at('replay'),
    'frames.flatMap(({ spilled }) => numbersOf(spilled))',
    '[]',
  ),
  inReplays(
    "a killed process's last frame is assumed to be durable",
    at('mount'),
    'durable: state.file.sync()',
    'durable: Promise.resolve()',
  ),
  inLives(
    'a write that ends within the object is treated as a plain write',
    at('deferred-apply'),
    '(onode?.size ?? 0) <= end',
    'onode !== undefined',
  ),
  inReplays(
    'a partial write is replayed from old data',
    at('execution'),
    "    if (op.op !== 'write' && op.op !== 'zero' && op.op !== 'truncate' && op.op !== 'cloneRange') return this.#apply(op)\n",
    `    if (op.op !== 'write' && op.op !== 'zero' && op.op !== 'truncate') return this.#apply(op)
    const part = op.op === 'write' && op.offset % BLOCK_BYTES > 0 && spans[0]?.blocks?.[0]?.subarray(op.offset % BLOCK_BYTES, (spans[0].end - 1) % BLOCK_BYTES + 1)
    if (part) return this.#apply({ ...op, data: [part] })
`,
  ),
  inReplays('the last frame is accepted without its data', at('replay'), '(mayBeTorn ?', '(false ?'),
  inReplays('a mount trusts a last frame that it has only read', at('replay'), 'willCheckpoint ? rewrite', 'false ? rewrite'),
  inReplays('any frame with damaged data is treated as torn', at('replay'), 'one.seq === lastSeq && one.seq > durable', 'true'),
  inReplays('a last frame whose data was overwritten is treated as torn', at('checkpoint'), 'if (isOverwritten) await', 'if (false) await'),
  inReplays(
    'no space is reserved for deferred writes',
    at('deferred-apply'),
    'if (state.allocator.readyBlocks - this.#reserved < count) return undefined\n      this',
    'this',
  ),
  inUpgrades(
    'the old log is removed before it is replayed',
    at('upgrade/upgrade'),
    '    await applyOldLog(files, found)\n    await disk.unlink(oldLog)',
    '    await disk.unlink(oldLog)\n    await applyOldLog(files, found)',
  ),
  inSegments('requests in old segments are forgotten at a start', 'src/osd/disk/pg-store.ts', 'of isOld ? [] : trimmed', 'of []'),
  inSegments(
    'a segment is deleted with its last entry',
    'src/osd/core/log.ts',
    ' || (oldest !== undefined && compareEversion(version, oldest) >= 0)',
    '',
  ),
]
export const storeMutants: readonly Mutant[] = bugs.map((bug) => ({ ...bug, name: `store: ${bug.name}` }))
