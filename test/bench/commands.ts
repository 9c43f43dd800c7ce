// `npm run bench -- commands`: the CPU time of short commands, which is mostly their start, beside the previous release. Each side has its
// own small cluster, and the sides take turns.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { previousRelease } from '../support/previous-release.ts'
import { program, run } from '../support/program.ts'
import { cpuOf } from './cpu.ts'

const ROUNDS = Number(process.argv[2] ?? 30)
/** These rounds fill the cache of compiled code. */
const WARM_UP_ROUNDS = 3
const COMMANDS = ['--version', 'status', 'rbd ls', 'rados -p rbd ls', 'user list', 'cluster ls', 'help up', 'completion']
const UP = 'up --detach --no-dashboard --mons 1 --osds 1 --mds 0 --store memory --port-base 0 --s3-port 0'

/** @returns the command's CPU time in milliseconds. */
async function measure({ file, dir }: { file: string; dir: string }, command: string): Promise<number> {
  const before = cpuOf('self').children
  const { code, stderr } = await run(process.execPath, [file, ...command.split(' ')], { env: { SEPIOLA_DIR: dir } })
  assert.equal(code, 0, `${command}: ${stderr}`)
  return 1000 * (cpuOf('self').children - before)
}

const previous = await previousRelease()
if (previous.whyNot) throw new Error(previous.whyNot)
await using stack = new AsyncDisposableStack()
const folder = stack.adopt(mkdtempSync(join(tmpdir(), 'sepiola-commands-')), (path) => rmSync(path, { recursive: true }))
const sides = [join(previous.folder, 'dist/sepiola.js'), program].map((file, n) => ({ file, dir: join(folder, String(n)) }))
for (const side of sides) {
  await measure(side, UP)
  stack.defer(async () => void (await measure(side, 'down')))
  await measure(side, 'osd pool create rbd 1')
}

console.log('| Command | The previous release (ms) | This build (ms) | Ratio |\n|---|---|---|---|')
for (const command of COMMANDS) {
  const means = sides.map(() => 0)
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    for (const [n, side] of sides.entries()) {
      const ms = await measure(side, command)
      if (round >= 0) means[n] = (means[n] as number) + ms / ROUNDS
    }
  }
  const [before = 0, after = 0] = means
  console.log(`| \`${command}\` | ${before.toFixed(0)} | ${after.toFixed(0)} | ${(after / before).toFixed(2)} |`)
}
