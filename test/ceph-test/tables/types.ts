// The table of one of Ceph's test programs. Tests are named SUITE.TEST, by patterns with `*`, `{a,b}` and `!(a)`.
export interface Table {
  /** The program's name without `ceph_test_`. */
  readonly name: string
  readonly env?: Readonly<Record<string, string>>
  /** Whether the program uses the file system. It then runs as an ordinary user, because some tests expect to be denied. */
  readonly usesFiles?: boolean
  /** Whether the program executes itself again. Requires `usesFiles`, which gives it a directory of its own. */
  readonly restartsItself?: boolean
  /** The time after which a test counts as hung, if five minutes are too short. */
  readonly patienceMs?: number
  /** By reason: tests of what Sepiola does not set out to have. They are not run. */
  readonly inapplicable?: Readonly<Record<string, readonly string[]>>
  /** By reason: tests that apply and do not pass. */
  readonly failing?: Readonly<Record<string, readonly string[]>>
  /** The tests that the release run includes. */
  readonly inSuite?: readonly string[]
  /** The additional tests that `npm run test:release` runs. */
  readonly inReleaseRun?: readonly string[]
}
