// `npm run tool -- backup-sweep`: runs the backup commands of a built program through an HTTP proxy that answers wrongly, against a real cluster.
// It exits with 1 if a command deleted something intact, or reported a wrong result. test/unit/backup/wrong-answers.release.test.ts runs
// the same scenarios in one process, which is much faster.
import { randomBytes } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { previousRelease } from '../support/previous-release.ts'
import { program, run, UpCluster } from '../support/program.ts'
import { WrongAnswers } from '../support/wrong-answers.ts'
import { BUCKET, MemoryBucket } from './bucket.ts'
import { PASSPHRASE, prepareSweep, SCENARIOS, type Subject } from './scenarios.ts'

const USAGE = `usage: npm run tool -- backup-sweep [--previous] [--every N] [--outages]
  --previous  test the previous release instead of this checkout
  --every N   try every Nth wrong answer (default 37)
  --outages   also try the lasting answers that a command retries for 30 seconds`
const SWITCH = { type: 'boolean' } as const
const { values } = parseArgs({ options: { previous: SWITCH, outages: SWITCH, help: SWITCH, every: { type: 'string', default: '37' } } })
const every = Number(values.every)
if (values.help || !(Number.isInteger(every) && every > 0)) {
  console.error(USAGE)
  process.exit(2)
}
const release = values.previous ? await previousRelease() : undefined
if (release?.whyNot) throw new Error(release.whyNot)

const env = { SEPIOLA_BACKUP_PASSPHRASE: PASSPHRASE, AWS_ACCESS_KEY_ID: 'key', AWS_SECRET_ACCESS_KEY: 'secret', NO_PROXY: '127.0.0.1' }
const sepiola = (args: readonly string[]) =>
  run(process.execPath, [release ? join(release.folder, 'dist/sepiola.js') : program, ...args], { env })
const [bucket, wrong] = [new MemoryBucket(), new WrongAnswers()]
const server = await bucket.listen()
const proxy = await wrong.proxy(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'], sepiola, sepiola)
const s3 = new S3({ endpoint: cluster.s3.endpoint, region: cluster.s3.region, credentials: cluster.s3, forcePathStyle: true })

/** A command that prints no result has failed with an error. */
async function backup(command: string, ...args: string[]) {
  const { stdout, stderr } = await cluster.run('backup', command, `${proxy.url}/${BUCKET}`, ...args, '--format', 'json')
  if (!stdout) throw new Error(stderr)
  return JSON.parse(stdout)
}

const objects = new Map<string, string>()
let count = 0
const subject: Subject = {
  deletesBlindly: release !== undefined,
  async change() {
    for (const Key of ['a', 'b', `c${count++}`]) {
      objects.set(Key, randomBytes(8000).toString('hex'))
      await s3.putObject({ Bucket: 'data', Key, Body: objects.get(Key) })
    }
  },
  create: async () => (await backup('create', '--new-repository')).id,
  verify: (repair) => backup('verify', ...(repair ? ['--repair'] : [])),
  prune: () => backup('prune', '--keep-last', '1'),
  async restore() {
    const Bucket = `restored-${count++}`
    const { id } = await backup('restore', '--bucket', 'data', '--as', Bucket)
    const read = (Key: string) => s3.getObject({ Bucket, Key }).then(({ Body }) => Body?.transformToString(), String)
    return { id, isEqual: (await Promise.all(Array.from(objects, async ([key, text]) => (await read(key)) === text))).every(Boolean) }
  },
}

try {
  await s3.createBucket({ Bucket: 'data' })
  const sweep = await prepareSweep(subject, bucket, wrong)
  const isQuick = (kind: string): boolean => ['expired token', 'short page', 'lost entries', 'lost write'].includes(kind)
  let seen = 0
  for (const scenario of SCENARIOS) {
    const { runs, failures } = await sweep(
      scenario,
      ({ kind, lasts }) => (values.outages || !lasts || isQuick(kind)) && ++seen % every === 0,
    )
    console.log(`${scenario}: ${failures.length} of ${runs} runs went wrong`)
    for (const failure of failures) console.log(`  ${failure.split('\n')[0]}`)
    if (failures.length > 0) process.exitCode = 1
  }
} finally {
  s3.destroy()
  await Promise.all([cluster.stop(), proxy.close()])
  server.close().closeAllConnections()
}
