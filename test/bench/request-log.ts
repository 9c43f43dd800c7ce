// `npm run bench -- request-log [COMMIT]` measures the CPU time of small requests with the default settings, beside a build without the
// request log. The history is written after the responses, so its cost can fall into the next kind of request. Each kind therefore has
// several turns in a row.
import { join } from 'node:path'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { quietMachine } from './cpu.ts'
import { startPaused, takeTurn } from './sides/paused-build.ts'

const [WARM_UP_TURNS, TURNS, KEYS_IN_TURN, BYTES] = [20, 60, 1000, 4096]
const LOADS = [
  ['PUT of a new key', 'put'],
  ['GET', 'get'],
  ['HEAD', 'head'],
  ['PUT that replaces', 'put'],
  ['DELETE', 'delete'],
] as const

const previous = await previousRelease(process.argv[2])
if (previous.whyNot) throw new Error(previous.whyNot)

await using servers = new AsyncDisposableStack()
const start = async (path: string) => servers.adopt(await startPaused(path), (server) => server.end())
const sides = [await start(join(previous.folder, 'dist/sepiola.js')), await start(program)].map((server) => ({ server, cpuSeconds: 0 }))

await quietMachine()
for (const [name, verb] of LOADS) {
  for (const side of sides) side.cpuSeconds = 0
  for (let turn = 0; turn < WARM_UP_TURNS + TURNS; turn++)
    for (const side of turn % 2 === 0 ? sides : sides.toReversed()) {
      const { cpuSeconds } = await takeTurn(side.server, verb, { prefix: `${1000 + turn}/`, keys: KEYS_IN_TURN, bytes: BYTES })
      if (turn >= WARM_UP_TURNS) side.cpuSeconds += cpuSeconds
    }
  const [before, now] = sides.map(({ cpuSeconds }) => (cpuSeconds * 1e6) / (TURNS * KEYS_IN_TURN)) as [number, number]
  console.log(`${name}: previous ${before.toFixed(0)} µs, current ${now.toFixed(0)} µs, ratio ${(now / before).toFixed(3)}`)
}
