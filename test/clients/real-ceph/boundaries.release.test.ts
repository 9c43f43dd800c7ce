// Boundary values of the subvolume commands and the virtual xattrs, and missing commands, on Ceph 20 and on Sepiola (boundaries.py).
// The comparison fails on a difference that is not listed here, and on an entry that it does not observe.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { useCeph } from '../../support/ceph-peer/describe.ts'
import { cephRelease } from '../../support/ceph-peer/mod.ts'
import { run, UpCluster } from '../../support/program.ts'

interface Answer {
  readonly call: string
  readonly rc: number
  readonly read: unknown
}
/** The calls that differ for one reason, and Sepiola's answer to them. */
type Difference = readonly [reason: string, calls: RegExp, answer: Partial<Answer>]

const [ACCEPTED, EINVAL, EOPNOTSUPP] = [{ rc: 0 }, { rc: -22 }, { rc: -95 }]
const NO_HANDLER = { rc: -22, read: expect.stringMatching(/^No handler found/) }

const DIFFERENCES: Readonly<Record<string, readonly Difference[]>> = {
  missing: [
    ['Sepiola lacks the command', /^mgr .*"(orch|nfs|fs snap-schedule) |"(rbd mirror|fs quiesce|fs subvolume charmap)/, NO_HANDLER],
    ['the monitor names an alternative', /^mon .*"(orch|nfs|fs snap-schedule) /, EOPNOTSUPP],
    ["the manager also runs the monitor's commands", /^mgr .*"osd stat"/, ACCEPTED],
    ["Ceph's MDS has arguments that Sepiola's lacks and must not ignore", /^tell mds .*"version"/, EINVAL],
  ],
  xattrs: [
    ['a layout or field that cannot be removed gives ENODATA', /(layout\.\w+|file\.layout) (""|null)$/, { rc: -61 }],
    ['an empty value removes the setting', /^dir ceph\.(dir\.(pin.*|subvolume|layout)|quota\.max_\w+) ""$|"pool_namespace="$/, ACCEPTED],
    ['spaces around a number or between fields are ignored', /(quota|layout)\S* "( \w.*|.*\w( |\\n)|.* {2}.*)"$/, ACCEPTED],
    ['the last of two values counts', /"stripe_count=2 stripe_count=3"/, ACCEPTED],
    ['a pool may be named in any of its fields', /pool_id "DATA"/, ACCEPTED],
    ['a quota is below 2^53', /max_bytes "1E"/, EINVAL],
    ['a layout has at most 1,024 stripes and objects of 64 MiB', /stripe_count "(1025|4294967295|-1)"|object_size "134217728"/, EINVAL],
    ['an unknown field is not ignored', /json .*"absent\\": 1|quota\.absent null/, EINVAL],
    ['a share is a number', /random "inf"/, EINVAL],
  ],
  volumes: [
    ["Ceph's module cannot store a percent sign", /"a%b"/, ACCEPTED],
    ["Ceph's module cannot pass an id of 32 bits", /"[ug]id": (2147483648|4294967294)/, ACCEPTED],
    ['an empty text counts as an omitted argument', /"(mode|pool_layout|access_level)": ""/, ACCEPTED],
    ['a size is an integer below 2^53', /"size": (9223372036854775807|"1K")/, EINVAL],
    ['a mode has twelve bits', /"mode": "(17777|-1)"/, EINVAL],
    ['a share is a number', /"pin_setting": "(inf|nan)"/, EINVAL],
    ['Ceph alters or loses such metadata', /"key_name": "(| a|#a|a\\tb)"|"value": " a"/, EINVAL],
  ],
}

const PATIENCE_MS = 600_000
const release = cephRelease(20)

describe.skipIf(release.isMissing)('Sepiola answers as Ceph 20 does', () => {
  // The MDS writes its journal at each tick, and some calls wait for that.
  const ceph = useCeph(release, { manager: 'with modules', settings: { mds_tick_interval: 0.2 } })
  let own: UpCluster
  beforeAll(async () => {
    await ceph().addFileSystem()
    await ceph().waitFor("the manager's modules", () => ceph().command('fs volume ls', 'mgr'))
    own = await UpCluster.start(['--mons', '1', '--osds', '1', '--rgw', '0', '--mds', '1'])
  })
  afterAll(() => own?.stop())

  async function answersOf(conf: string, part: string): Promise<Answer[]> {
    const args = [join(import.meta.dirname, 'boundaries.py'), part]
    const { code, stdout, stderr } = await run(release.program('python3'), args, {
      env: { ...ceph().env, CEPH_CONF: conf },
      timeoutMs: PATIENCE_MS,
    })
    expect(code, stderr).toBe(0)
    return stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Answer)
  }

  test.for(Object.entries(DIFFERENCES))('%s', { timeout: PATIENCE_MS }, async ([part, differences]) => {
    const [expected, answers] = await Promise.all([answersOf(ceph().conf, part), answersOf(join(own.dir, 'ceph.conf'), part)])
    const unobserved = new Set(differences)
    expect(answers.length).toBe(expected.length)
    for (const [at, answer] of answers.entries()) {
      if (JSON.stringify(answer) === JSON.stringify(expected[at])) continue
      const difference = differences.find(([, calls]) => calls.test(answer.call))
      if (difference) unobserved.delete(difference)
      expect.soft(answer, answer.call).toMatchObject(difference?.[2] ?? (expected[at] as Answer))
    }
    expect([...unobserved]).toEqual([])
  })
})
