// Shells complete commands and options from the script alone.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { completionCommand } from '../../../src/cli/completion/run.ts'
import { loadAll, TOP_LEVEL } from '../../../src/cli/top-level.ts'
import { sessionOf } from '../../support/cli-session.ts'
import { program, run } from '../../support/program.ts'

const home = mkdtempSync(join(tmpdir(), 'sepiola-completion-'))
afterAll(() => rmSync(home, { recursive: true }))

async function completionScript(...shell: string[]): Promise<string> {
  let script = ''
  await completionCommand(loadAll).run(shell, sessionOf({ out: (text) => void (script += text) }))
  return script
}

/** What is typed behind `sepiola `, and what is offered. */
const cases: Readonly<Record<string, string>> = {
  'osd pool cr': 'create',
  rad: 'rados radosgw-admin',
  'rbd snap r': 'rename rm rollback',
  '--dir /x rados -p data listo': 'listomapkeys listomapvals',
  'help osd crush rule create-': 'create-erasure create-replicated create-simple',
  'osd pool create x': '',
  '--dir ra': '',
  'test --osds 1 --b': '--bucket',
  'join --tok': '--token --token-file',
  'cluster res': 'restore resume',
  'test --d': '--dashboard',
  'test -- ls --b': '',
  'up --s3-tls-c': '--s3-tls-ca --s3-tls-cert',
  'cluster kill osd.1 --s': '--signal',
  'status --fo': '--format',
  'completion f': 'fish',
}

const words = (line: string): string => `COMP_WORDS=(sepiola ${line}); COMP_CWORD=${line.split(' ').length}`
/** Prints on one line what the shell offers. */
const shells: Readonly<Record<string, { program: string[]; file: string; ask(line: string): string }>> = {
  bash: { program: ['bash'], file: 'a.bash', ask: (line) => `${words(line)}; _sepiola; echo "\${COMPREPLY[*]}"` },
  // As zsh's own compgen calls it.
  zsh: { program: ['zsh', '-f'], file: 'a.zsh', ask: (line) => `(setopt ksharrays; ${words(line)}; _sepiola; echo "\${COMPREPLY[*]}")` },
  fish: { program: ['fish', '-N'], file: 'a.fish', ask: (line) => `echo (complete -C 'sepiola ${line}')` },
  powershell: {
    program: ['pwsh', '-NoProfile', '-File'],
    file: 'a.ps1',
    ask: (line) => `(TabExpansion2 'sepiola ${line}' ${line.length + 8}).CompletionMatches.CompletionText -join ' '`,
  },
}

test.for(Object.entries(shells))('%s completes each word from those before it', async ([name, shell], context) => {
  const [file = '', ...args] = shell.program
  writeFileSync(join(home, shell.file), [await completionScript(name), ...Object.keys(cases).map(shell.ask)].join('\n'))
  const env = { PATH: process.env['PATH'], HOME: home, POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' }
  const { error, stdout, stderr } = spawnSync(file, [...args, shell.file], { cwd: home, env, encoding: 'utf8' })
  context.skip(error !== undefined, `it needs ${file}`)
  const offered = stdout.split('\n')
  expect(Object.fromEntries(Object.keys(cases).map((line, n) => [line, offered[n]])), stderr).toEqual(cases)
})

test('every command of its own is known, and an unknown shell is wrong usage', async () => {
  const script = await completionScript()
  expect(TOP_LEVEL.filter(({ name }) => !script.includes(`\n${name} :`))).toEqual([])
  await expect(completionScript('csh')).rejects.toThrow("unsupported shell 'csh'")
})

test('the built program, whose table the build has computed, prints the same script as the sources', async () => {
  expect(await run(process.execPath, [program, 'completion'])).toMatchObject({ code: 0, stdout: await completionScript() })
})
