// Profiles the main threads of one OSD and of the client under `rados bench`, and attributes the time to the stages of an operation. `npm
// run bench -- profile` runs the sources, whose file names identify the stage. Time in a system call, such as a sync, is attributed to its
// caller.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sleep } from './cpu.ts'
import { inspectorOf } from './inspector.ts'
import { sepiolaCluster } from './sides/sepiola-cluster.ts'
import { byCephPrograms, type Side } from './sides/side.ts'
import { IDLE, type Profile, timeByFunction, timeByStage } from './stages.ts'
import { radosBench } from './works/rados.ts'

/** V8 has compiled what is hot by then. */
const WARM_SECONDS = 30
const SAMPLED_SECONDS = 10
const SAMPLE_US = 250

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '4096' },
    'in-flight': { type: 'string', default: '16' },
    /** Under Ceph's own `rados bench`, which is not profiled. */
    stock: { type: 'boolean', default: false },
    functions: { type: 'string', default: '0' },
  },
})

async function profile(side: Side, osdPid: number, mode: 'write' | 'rand'): Promise<void> {
  const profiles = mkdtempSync(join(tmpdir(), 'sepiola-profile-'))
  try {
    const nodeFlags = ['--cpu-prof', `--cpu-prof-dir=${profiles}`, `--cpu-prof-interval=${SAMPLE_US}`]
    const command: Side['command'] = (tool) => side.command(tool).toSpliced(1, 0, ...nodeFlags)
    const size = mode === 'write' ? ['-b', values.size, '--no-cleanup'] : []
    const seconds = WARM_SECONDS + SAMPLED_SECONDS + 2
    const bench = radosBench(values.stock ? byCephPrograms(side) : { ...side, command }, seconds, mode, [
      '-t',
      values['in-flight'],
      ...size,
    ])
    const [osd, { opsPerSecond }] = await Promise.all([sampled(osdPid), bench])
    const what = mode === 'write' ? `${values.size} byte writes` : 'random reads'
    process.stdout.write(`\n${what}, ${values['in-flight']} in flight: ${Math.round(opsPerSecond)} op/s\n\n`)
    print('one OSD', osd, opsPerSecond)
    for (const file of readdirSync(profiles)) print('the client', JSON.parse(readFileSync(join(profiles, file), 'utf8')), opsPerSecond)
  } finally {
    rmSync(profiles, { recursive: true, force: true })
  }
}
async function sampled(pid: number): Promise<Profile> {
  await sleep(WARM_SECONDS * 1000)
  const inspector = await inspectorOf(pid)
  try {
    await inspector.call('Profiler.enable')
    await inspector.call('Profiler.setSamplingInterval', { interval: SAMPLE_US })
    await inspector.call('Profiler.start')
    await sleep(SAMPLED_SECONDS * 1000)
    return (await inspector.call<{ profile: Profile }>('Profiler.stop')).profile
  } finally {
    inspector.close()
  }
}
function print(whose: string, profile: Profile, opsPerSecond: number): void {
  const stages = timeByStage(profile, SAMPLED_SECONDS * 1e6)
  const total = [...stages.values()].reduce((sum, us) => sum + us, 0)
  const operations = (opsPerSecond * total) / 1e6
  const idle = stages.get(IDLE) ?? 0
  stages.delete(IDLE)
  const list = (times: Iterable<[string, number]>, digits: number): void => {
    for (const [name, us] of times) process.stdout.write(`${(us / operations).toFixed(digits).padStart(7)} ${name}\n`)
  }
  list([[`us of the main thread of ${whose} for each, ${Math.round((100 * idle) / total)}% of the time idle`, total - idle]], 0)
  list(stages, 0)
  list([...timeByFunction(profile, SAMPLED_SECONDS * 1e6)].slice(0, Number(values.functions)), 1)
  process.stdout.write('\n')
}

const sepiola = sepiolaCluster()
const side = await sepiola.start()
try {
  await sepiola.prepare(side)
  for (const mode of ['write', 'rand'] as const) await profile(side, side.pids.get('osd.0') as number, mode)
} finally {
  await side.end()
}
