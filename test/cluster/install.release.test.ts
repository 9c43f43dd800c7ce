// The README's first command and the manual's installation from git, with the versions of Node and npm that a newcomer may have.
// Both start from the last commit, and not from the working tree.
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { readPage, samplesOf } from '../support/pages.ts'
import { type RunResult, root, run } from '../support/program.ts'

const client = (name: string, path: string): string => join(root, '.tmp', 'clients', name, 'node_modules', path)
const NODE_20 = client('node-20', 'node/bin/node')
const npmFolder = (version: number): string => client(`npm-${version}`, 'npm/bin')
const isInstalled = [NODE_20, npmFolder(11), npmFolder(12)].every(existsSync)
const UP = '--mons 1 --osds 1 --mds 0 --port-base 0 --s3-port 0 --detach'

/** Returns a function that runs a script in an empty folder, with this Node and npm, and without the settings of the npm that runs the tests. */
function machineWith(node: string, npm: number): (script: string) => Promise<RunResult> {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-install-'))
  const [bin, cwd] = [join(dir, 'bin'), join(dir, 'project')]
  for (const folder of [bin, cwd]) mkdirSync(folder)
  symlinkSync(node, join(bin, 'node'))
  for (const name of ['npm', 'npx']) symlinkSync(join(npmFolder(npm), `${name}-cli.js`), join(bin, name))
  const system = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => !folder.startsWith(root))
  const inherited = Object.keys(process.env).filter((name) => /^(npm_(?!config_(registry|userconfig|cafile|.*proxy))|INIT_CWD)/.test(name))
  const env = { ...Object.fromEntries(inherited.map((name) => [name, undefined])), PATH: [bin, ...system].join(delimiter), SEPIOLA_DIR: '' }
  onTestFinished(async () => {
    await run(process.execPath, [join(root, 'dist', 'sepiola.js'), 'down'], { cwd, env })
    rmSync(dir, { recursive: true, force: true })
  })
  return (script) => {
    writeFileSync(join(dir, 'script.sh'), script)
    return run('bash', ['-e', join(dir, 'script.sh')], { cwd, env, timeoutMs: 1_500_000 })
  }
}

test.skipIf(!isInstalled).each([11, 12])(
  'a clone installs and starts quietly on Node 20 with npm %i, and shows a real error',
  async (npm) => {
    const shell = machineWith(NODE_20, npm)
    const { code, stdout, stderr } = await shell(`git clone --quiet '${root}' . && npm ci && npm start -- ${UP}`)
    expect(code, stderr).toBe(0)
    expect(stdout + stderr).not.toMatch(/warn|error/i)
    expect(stdout).toMatch(/^ {2}npx sepiola status.*^Open http:\S+ /ms)
    expect(await shell('npx sepiola health')).toEqual({ code: 0, stdout: 'HEALTH_OK\n', stderr: '' })
    expect(await shell('rm package-lock.json && npm ci')).toMatchObject({ code: 1, stderr: expect.stringContaining('package-lock.json') })
  },
)

test.skipIf(!isInstalled)("the manual's commands install a git URL with npm 12, and the package runs a cluster", async () => {
  const { text } = samplesOf(readPage('docs/start/install.md')).find(({ text }) => text.includes('git+https:')) ?? expect.fail()
  const install = text.replace(/git\+https:\S+/, `git+${pathToFileURL(root)}`)
  const { code, stdout, stderr } = await machineWith(process.execPath, 12)(`npm init -y\n${install}\nnpx sepiola up ${UP}`)
  expect(code, stderr).toBe(0)
  expect(stdout).toMatch(/^HEALTH_OK/m)
})
