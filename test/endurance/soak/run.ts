// A soak run: a checked load continues while daemons are killed, PGs are scrubbed and a schedule makes backups. Resources are sampled throughout.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { RunStats } from '../../../cluster/thrash/run-stats.ts'
import { scrubAll, waitForClean } from '../../../cluster/thrash/verify.ts'
import type { BackupStatus } from '../../../src/backup/status-type.ts'
import { SimRandom } from '../../../src/env/sim/random.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { sumMiB } from '../../bench/memory.ts'
import { root, sepiolaOk } from '../../support/program.ts'
import { UpgradeLoad } from '../../support/upgrade-load.ts'
import { descriptorsOf, diskBytesOf } from '../usage.ts'
import { type Level, Levels } from './levels.ts'
import { S3Client } from './s3-load.ts'
import { SUBJECTS, type Subject } from './subjects.ts'

export interface SoakOptions {
  readonly subject: keyof typeof SUBJECTS
  readonly minutes: number
  readonly seed: number
  readonly onProgress?: (text: string) => void
  readonly signal?: AbortSignal
}
export interface SoakReport {
  readonly counts: Readonly<Record<string, number>>
  readonly levels: readonly Level[]
}

const S3_CLIENTS = 4
/** Measured processes are killed only during this share of the run, so that they have warmed up when the second half begins. */
const EARLY_SHARE = 0.35
const SETTLE_MS_MAX = 600_000

class Soak {
  readonly #options: SoakOptions
  readonly #subject: Subject
  readonly #folder: string
  readonly #clients: S3Client[]
  readonly #levels = new Levels()
  readonly #backups = new Set<string>()
  readonly #counts = { kills: 0, 'deep scrubs of all PGs': 0 }
  readonly #failed = new AbortController()
  #began = performance.now()

  constructor(options: SoakOptions, subject: Subject, folder: string) {
    this.#options = options
    this.#subject = subject
    this.#folder = folder
    this.#clients = Array.from(
      { length: S3_CLIENTS },
      (_, n) => new S3Client(subject.s3, `soak${n}`, new SimRandom(options.seed, `s3 ${n}`)),
    )
  }
  get #progress(): number {
    return (performance.now() - this.#began) / (this.#options.minutes * 60_000)
  }
  get #repository(): string[] {
    return [join(this.#folder, 'backups'), '--passphrase-file', join(this.#folder, 'passphrase')]
  }
  #command(...words: string[]): Promise<string> {
    return sepiolaOk([...words, '--dir', this.#subject.dir], { timeoutMs: SETTLE_MS_MAX })
  }

  async run(): Promise<SoakReport> {
    const { minutes, seed } = this.#options
    writeFileSync(join(this.#folder, 'passphrase'), 'the passphrase of a soak run\n')
    const every = `${Math.max(20, minutes * 4)}s`
    await this.#command(
      'backup',
      'schedule',
      'set',
      'soak',
      ...this.#repository,
      '--every',
      every,
      '--keep-last',
      '2',
      '--verify-every',
      '15m',
    )
    await Promise.all(this.#clients.map((client) => client.begin()))
    const libraries = new UpgradeLoad([], 250)
    await using _libraries = { [Symbol.asyncDispose]: () => libraries.close() }
    if (this.#subject.hasFileSystem) await libraries.addLibraries('soak', root, this.#subject.dir)

    this.#began = performance.now()
    const random = new SimRandom(seed, 'faults')
    const loops = [...this.#clients.map((client) => () => client.step()), () => this.#disturb(random), () => this.#sample(libraries)]
    await Promise.all(loops.map((step) => this.#repeat(step)))
    this.#failed.signal.throwIfAborted()
    this.#options.signal?.throwIfAborted()
    await libraries.stop()
    assert.deepEqual(libraries.failures, [])
    return { counts: await this.#finish(), levels: this.#levels.verdicts() }
  }

  async #repeat(step: () => Promise<void>): Promise<void> {
    while (this.#progress < 1 && !this.#failed.signal.aborted && !this.#options.signal?.aborted)
      await step().catch((error) => this.#failed.abort(error))
  }

  async #countBackups(): Promise<number> {
    const [status] = JSON.parse(await this.#command('backup', 'status', '--format', 'json')) as BackupStatus[]
    if (status?.latest) this.#backups.add(status.latest.id)
    return this.#backups.size
  }

  /** One round takes about a minute of an hour's run. Every fifth round starts a deep scrub, which the kill then interrupts. */
  async #disturb(random: SimRandom): Promise<void> {
    await this.#countBackups()
    const pauseMs = Math.max(10_000, this.#options.minutes * 1000)
    if (this.#counts.kills % 5 === 0) {
      await this.#command('osd', 'deep-scrub', 'all')
      this.#counts['deep scrubs of all PGs']++
    }
    await sleep(random.between([0, pauseMs]))
    const name = await this.#subject.kill(this.#progress < EARLY_SHARE, random)
    this.#counts.kills++
    this.#options.onProgress?.(`${(this.#progress * this.#options.minutes).toFixed(1)} min: killed and started ${name}`)
    await sleep(pauseMs / 2)
  }

  async #sample(libraries: UpgradeLoad): Promise<void> {
    assert.deepEqual(libraries.failures, [])
    for (const [name, pid] of await this.#subject.measuredProcesses()) {
      this.#levels.add(name, 'memory (MiB)', this.#progress, sumMiB([pid]))
      this.#levels.add(name, 'descriptors', this.#progress, descriptorsOf(pid))
    }
    this.#levels.add('data directory', 'disk (MiB)', this.#progress, diskBytesOf(this.#subject.dir) / 2 ** 20)
    this.#levels.add('backups', 'disk (MiB)', this.#progress, diskBytesOf(join(this.#folder, 'backups')) / 2 ** 20)
    await sleep(Math.max(2000, this.#options.minutes * 250))
  }

  /** Reads everything back, scrubs every PG, verifies the backups and checks the health. */
  async #finish(): Promise<Record<string, number>> {
    const objects = await Promise.all(this.#clients.map((client) => client.readAll()))
    await using rados = await Rados.connect({ dir: this.#subject.dir })
    const stats = new RunStats()
    await waitForClean(stats, rados, this.#subject.osds, SETTLE_MS_MAX)
    await scrubAll(stats, rados, 0, SETTLE_MS_MAX)
    assert.deepEqual(stats.violations, [])

    await this.#eventually(async () => assert.ok((await this.#countBackups()) > 0, 'the schedule has made no backup'))
    await this.#command('backup', 'schedule', 'rm', 'soak')
    await this.#eventually(() => this.#command('backup', 'verify', ...this.#repository))
    await this.#eventually(async () => assert.match(await this.#command('health', 'detail'), /^HEALTH_OK/))

    const sum = (of: (client: S3Client) => number): number => this.#clients.reduce((total, client) => total + of(client), 0)
    return {
      'S3 requests': sum(({ requests }) => requests),
      'retries during outages': sum(({ retries }) => retries),
      'MiB written': sum(({ writtenBytes }) => writtenBytes) / 2 ** 20,
      'longest wait of a request (ms)': Math.max(...this.#clients.map(({ longestWaitMs }) => longestWaitMs)),
      'objects read back': objects.reduce((a, b) => a + b),
      ...this.#counts,
      'scheduled backups': this.#backups.size,
    }
  }

  /** A job that the last kill interrupted is repeated, and holds the repository's lock meanwhile. */
  async #eventually(check: () => Promise<unknown>): Promise<void> {
    for (let attemptsLeft = 30; ; await sleep(2000))
      try {
        return void (await check())
      } catch (error) {
        if (--attemptsLeft === 0) throw error
      }
  }
}

/** @throws Error if a result is wrong, a request fails for good, or the final checks find damage. */
export async function runSoak(options: SoakOptions): Promise<SoakReport> {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-soak-'))
  using _folder = { [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) }
  await using subject = await SUBJECTS[options.subject](folder)
  return await new Soak(options, subject, folder).run()
}
