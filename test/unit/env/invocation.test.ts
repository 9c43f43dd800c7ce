// The words with which a printed command begins, for each way to install Sepiola.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { invocation, isStartedByNpm } from '../../../src/env/node/invocation.ts'
import { commandWord } from '../../../src/env/node/mod.ts'

describe.skipIf(process.platform === 'win32')('a printed command starts the same program', () => {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-test-')))
  afterAll(() => rmSync(parent, { recursive: true }))
  const at = (name: string): string => join(parent, name)
  function file(name: string, target?: string): string {
    mkdirSync(dirname(at(name)), { recursive: true })
    if (target) symlinkSync(target, at(name))
    else writeFileSync(at(name), '')
    return at(name)
  }
  const [clone, local, global, fetched, onWindows] = [
    'my clone',
    'app/node_modules/sepiola',
    'usr/lib/node_modules/sepiola',
    'cache/node_modules/sepiola',
    'npm/node_modules/sepiola',
  ].map((folder) => file(`${folder}/dist/sepiola.js`)) as [string, string, string, string, string]
  for (const name of ['my clone/package.json', 'app/package.json', 'app/part/package.json', 'npm/sepiola']) file(name)
  const [node, ownNode] = [file('usr/bin/node'), file('my clone/node_modules/.bin/node')]
  const [globalLink, fetchedLink] = [file('usr/bin/sepiola', global), file('cache/node_modules/.bin/sepiola', fetched)]
  const pathOf = (...files: string[]) => ({ PATH: files.map((one) => dirname(one)).join(delimiter) })
  const npmStart = (typed: string) => ({ ...pathOf(ownNode, node), INIT_CWD: at(typed), npm_package_json: at('my clone/package.json') })

  test.for([
    ['npm start in a clone', clone, ownNode, 'my clone', npmStart('my clone'), 'npx sepiola'],
    ['npm start in a subfolder of a clone', clone, ownNode, 'my clone', npmStart('my clone/dist'), 'npx sepiola'],
    ['npm start with --prefix', clone, ownNode, 'my clone', npmStart('usr'), `${commandWord(ownNode)} ${commandWord(clone)}`],
    ['npx in a project', local, node, 'app', pathOf(node), 'npx sepiola'],
    ["npx in a project's workspace", local, node, 'app/part', pathOf(node), 'npx sepiola'],
    ['npx with a tarball or a git URL', fetchedLink, node, 'usr', pathOf(fetchedLink, node), `node ${commandWord(fetchedLink)}`],
    ['a global installation', globalLink, node, 'usr', pathOf(node), 'sepiola'],
    ['a global installation, in a project with another version', globalLink, node, 'app', pathOf(node), 'sepiola'],
    ["a global installation in Windows's layout", onWindows, node, 'usr', pathOf(at('npm/sepiola')), 'sepiola'],
    ['a clone from elsewhere, beside a global installation', clone, node, 'usr', pathOf(node), `node ${commandWord(clone)}`],
  ] as const)('after %s', ([, script, executable, cwd, variables, expected]) => {
    expect(invocation({ script, executable, cwd: at(cwd), variables })).toBe(expected)
  })

  test.for([
    ['sepiola', local, true],
    ['"sepiola"', local, true],
    ['tsc && node dist/sepiola.js up', local, true],
    ['sepiola', fetchedLink, false],
    ['vitest', local, false],
    ['npm run --silent build && node test/runner/main.ts short', local, false],
    [undefined, local, false],
  ] as const)('advice needs npx only if npm ran this program, and finds it again: %s (%#)', ([command, script, expected]) => {
    const variables = { ...pathOf(node), npm_lifecycle_script: command }
    expect(isStartedByNpm({ script, executable: node, cwd: at('app'), variables })).toBe(expected)
  })
})
