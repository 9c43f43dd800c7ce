// `npm run tool -- nodes [VERSION...]`: tests the packed package on each version of npm's `node` package. Exits with 1 if any fails.
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..')
const versions = process.argv.length > 2 ? process.argv.slice(2) : ['22', '24', '26']

function verdictOn(version: string): { passed: boolean; line: string } {
  const folder = join(root, '.tmp', 'nodes', version)
  if (spawnSync('npm', ['install', '--prefix', folder, '--no-save', `node@${version}`], { stdio: 'inherit' }).status !== 0)
    return { passed: false, line: `Node ${version} could not be installed` }
  const node = join(folder, 'node_modules', 'node', 'bin', 'node')
  const { status } = spawnSync('npx', ['vitest', 'run', 'test/cluster/pack.release.test.ts'], {
    cwd: root,
    stdio: 'inherit',
    env: { ...process.env, PACK_NODE: node },
  })
  const passed = status === 0
  return { passed, line: `Node ${execFileSync(node, ['--version'], { encoding: 'utf8' }).trim()} ${passed ? 'passed' : 'FAILED'}` }
}

const verdicts = versions.map(verdictOn)
for (const { line } of verdicts) console.log(line)
if (!verdicts.every(({ passed }) => passed)) process.exitCode = 1
