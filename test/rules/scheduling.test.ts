// The rule that each way of waiting and of ordering work exists once. docs/internals/README.md lists the tools.
import { describe, expect, test } from 'vitest'
import { blank, files, lines, read } from './sources/reader.ts'

interface Pattern {
  /** What a hand-written copy of the tool looks like. */
  readonly what: RegExp
  /** Code that it must find. */
  readonly samples: readonly string[]
  /** The files that it applies to. Default: all. */
  readonly within?: RegExp
  /** The other files that may match, each with its reason. */
  readonly exceptions: Readonly<Record<string, string>>
}

/** By the tool to use instead. */
const patterns: Readonly<Record<string, Pattern>> = {
  'sleep or withDeadline': {
    what: /\.after\([^\n]*, (\(\) => )?(\w+\.)?(resolve|reject|wake)\b|setTimeout\((\w+\.)?resolve\b/,
    samples: ['env.timers.after(RETRY_MS, resolve)', 'timers.after(ms, () => late.resolve(undefined))', 'setTimeout(resolve, 5)'],
    exceptions: {
      'src/env/sim/world.ts': 'the simulator waits outside every process',
      'src/osd/daemon/boot.ts': 'a timer of the protocol with which an OSD leaves',
    },
  },
  withDeadline: {
    what: /Promise\.race\(\[[^\n]*\b(sleep|delay)\(/,
    samples: ['await Promise.race([work, sleep(timers, 1000)])'],
    exceptions: {
      'cluster/simulation/faults/crashes.ts': 'the simulator waits outside every process',
      'cluster/simulation/sim-cluster.ts': 'the simulator waits outside every process',
      'dashboard/server/follow/connections.ts': 'the delay begins only after an abort',
      'src/mds/daemon.ts': 'timers of the protocol with which a metadata server leaves',
      'src/osd/daemon/boot.ts': 'a timer of the protocol with which an OSD leaves',
    },
  },
  'Lock or NamedLocks': {
    what: /(#\w+|let \w+)(: Promise<\w+>)? = Promise\.resolve\(\)|\?\? Promise\.resolve\(\)\)?\s+\.then|(?<![\w#.])([\w#.]+) = \3\s*\.then\(|= \w+\.catch\(reportedElsewhere\)/,
    samples: ['#last: Promise<unknown> = Promise.resolve()', 'last = last.then(send)', 'this.tail = turn.catch(reportedElsewhere)'],
    exceptions: {
      'cluster/daemons/inline-runner.ts': 'it waits for one release, and queues nothing',
      'src/backup/restore.ts': 'a failed save must fail the later saves and the step',
      'src/env/node/leveldb/protection/protector.ts': 'it remembers the latest copy, and queues nothing behind it',
      'src/migrate/clusters/pools/self-managed.ts': 'each step receives the result of the previous step',
      'src/mon/manager/runner.ts': 'it collects stops that run concurrently',
      'src/rbd/image/lock.ts': 'each attempt receives the result of the previous attempt',
    },
  },
  Worker: {
    what: /^(?=[\s\S]*(timers\.(after|every)|everyUnlessResting)\()[\s\S]*(#|let |const )(isStopped|stopped|stopping) = /,
    // The daemons' protocols and the gateway's connections have timers of their own.
    within: /^src\/(rgw\/(storage|workers|service)|mgr|backup|migrate)\//,
    samples: ['#isStopped = false\nstart() { this.#timer = env.timers.every(PERIOD_MS, round) }'],
    exceptions: {
      'src/rgw/storage/buckets/index/pending.ts': 'timers of the protocol of the bucket index, on the path of each PUT',
      'src/rgw/workers/logs/journal.ts': 'a timer for each bucket that has records, and no loop',
    },
  },
  OmapLease: {
    what: /`\$\{[^`\n]*\.now\(\)[^`\n]*\} \$\{/,
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the sample is source code.
    samples: ['const lease = `${env.clock.now() + leaseMs} ${self}`'],
    exceptions: { 'src/rgw/common/omap-lease.ts': 'the tool' },
  },
}

/** The web page has no Env, and cannot import the tools. */
const sources = files
  .filter((file) => !file.startsWith('src/env/scheduling/') && !file.startsWith('dashboard/page/'))
  .map((file) => ({ file, code: blank(read(file), false) }))

describe.each(Object.entries(patterns))('%s', (tool, { what, within, samples, exceptions }) => {
  const found = sources.filter(({ file, code }) => within?.test(file) !== false && what.test(code)).map(({ file }) => file)
  test('the pattern finds a hand-written copy', () => {
    expect(samples.filter((sample) => !what.test(sample))).toEqual([])
  })
  test('no file has its own copy', () => {
    expect(lines(found.filter((file) => !exceptions[file]).map((file) => `${file}: use ${tool}`))).toBe('')
  })
  test('every exception is still needed', () => {
    expect(Object.keys(exceptions).filter((file) => !found.includes(file))).toEqual([])
  })
})
