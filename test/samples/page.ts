// Runs the samples of one page as its reader would: in order, in one shell, in an empty folder in which the built package is installed.
import { spawn } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { shellWord } from '../../src/base/text/shell-word.ts'
import { patternOf, type Sample } from '../support/pages.ts'
import { unusedPort } from '../support/ports.ts'
import { root, run, sepiola } from '../support/program.ts'

/** Ports that a new cluster and the servers listen on unless they are told otherwise: on a page they stand as they are. */
const PORTS = { s3: '9000', dashboard: '9001', nbd: '10809', sftp: '2022', receiver: '8080' } as const
/** A page that runs longer is ended, and its current sample fails. */
export const PAGE_TIMEOUT_MS = 300_000
/**
 * A sample that only reads the status is repeated until it prints what the page shows. When a busy machine stalls, leases expire, and the
 * status shows laggy PGs or an election for a moment.
 */
const READS_STATUS = /^(npx sepiola (status|health|health detail|pg stat|osd stat|mon stat)\n)+$/
const MATCHER = join(import.meta.dirname, 'output-matches.ts')

const nextPort = async (): Promise<string> => String(await unusedPort())

/**
 * `sepiola` and `npx` as the shell finds them. Servers get free ports in place of the usual ones. The real npx would find the same program, after a
 * second or two each time.
 */
const commands = (ports: Readonly<Record<keyof typeof PORTS, string>>, upFlags: string): Readonly<Record<string, string>> => ({
  npx: '#!/bin/sh\nexport npm_lifecycle_script="$1"\nexec "$@"\n',
  sepiola: `#!/bin/sh
case "$1 $2 $*" in
  *-port*) ;;
  'up '*) set -- "$@" --port-base 0 --s3-port ${ports.s3} ${upFlags} ;;
  'server '*) export MINIO_ADDRESS=\${MINIO_ADDRESS:-127.0.0.1:${ports.s3}} ;;
  'lab '*) set -- "$@" --port 0 ;;
  'rbd serve '*) set -- "$@" --port ${ports.nbd} ;;
  'fs serve '*) set -- "$@" --port ${ports.sftp} ;;
esac
exec '${process.execPath}' '${join(root, 'dist', 'sepiola.js')}' "$@"
`,
})

/** What the reader does with a sample that is not a shell command, and that has been saved as `file`. */
function commandFor({ notes }: Sample, file: string): string {
  if (notes.append !== undefined) return `cat ${file} >> ${notes.append}\n`
  return notes.file === undefined ? `node ${file}\n` : ':\n'
}

interface Outcome {
  readonly ran: boolean
  readonly output: string
  /** What the page says, with the ports that were really used. */
  readonly expected: string | undefined
}

export interface PageRun {
  /** One per sample. The samples after a failed one have not run. */
  readonly outcomes: readonly Outcome[]
  readonly ok: boolean
}

/**
 * @param upFlags are added to each `sepiola up` that names no port.
 * @param portRange is the range from which the page's clusters choose their ports.
 */
export async function runPage(samples: readonly Sample[], upFlags: string, portRange: string): Promise<PageRun> {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-page-'))
  const home = join(dir, 'home')
  const ports = {
    s3: await nextPort(),
    dashboard: await nextPort(),
    nbd: await nextPort(),
    sftp: await nextPort(),
    receiver: await nextPort(),
  }
  const withPorts = (text: string): string =>
    Object.entries(PORTS).reduce(
      (all, [name, port]) => all.replace(new RegExp(`\\b${port}\\b`, 'g'), ports[name as keyof typeof PORTS]),
      text,
    )
  try {
    install(home, commands(ports, upFlags))
    const script = ['set -eo pipefail', `export SEPIOLA_FREE_PORTS=${portRange}`]
    for (const [i, sample] of samples.entries()) {
      const file = sample.notes.file ?? `sample-${sample.line}.mts`
      if (sample.language !== 'sh') writeFileSync(join(home, file), withPorts(sample.text))
      const command = sample.language === 'sh' ? withPorts(sample.text) : commandFor(sample, file)
      const once = `{\n${command}} > ../out.${i} 2>&1`
      script.push(`{\n${withPorts(sample.notes.given ?? ':')}\n} > ../given.${i} 2>&1`)
      if (sample.prints !== undefined && READS_STATUS.test(sample.text)) {
        writeFileSync(join(dir, `pattern.${i}`), patternOf(withPorts(sample.prints), sample.notes))
        script.push(`for attempt in $(seq 30); do\n${once}\nnode '${MATCHER}' ../out.${i} ../pattern.${i} && break\nsleep 1\ndone`)
      } else if (sample.notes.serves !== undefined) {
        const isReady = `grep -qsF -- ${shellWord(withPorts(sample.notes.serves))} ../out.${i}`
        script.push(`${once} &\nuntil ${isReady}; do kill -0 $!; sleep 0.1; done`)
      } else script.push(once)
    }
    writeFileSync(join(dir, 'page.sh'), `${script.join('\n')}\n`)
    const ok = await runScript(dir, home)
    const read = (name: string): string => (existsSync(join(dir, name)) ? readFileSync(join(dir, name), 'utf8') : '')
    const outcomes = samples.map(({ prints }, i) => ({
      ran: existsSync(join(dir, `given.${i}`)),
      output: read(`out.${i}`) || read(`given.${i}`),
      expected: prints && withPorts(prints),
    }))
    return { outcomes, ok }
  } finally {
    for (const data of dataFolders(home)) await sepiola(['down', '--dir', data])
    rmSync(dir, { recursive: true, force: true })
  }
}

/** What the compiler says of programs, with the package's own types. */
export async function compile(programs: Readonly<Record<string, string>>): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-types-'))
  const home = join(dir, 'home')
  try {
    install(home, {})
    for (const [name, text] of Object.entries(programs)) writeFileSync(join(home, name), text)
    const options = [
      '--noEmit',
      '--allowImportingTsExtensions',
      '--strict',
      '--module',
      'nodenext',
      '--target',
      'es2024',
      '--lib',
      'es2024,esnext.disposable,dom',
      '--types',
      'node',
    ]
    const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc')
    return (await run(process.execPath, [tsc, ...options, ...Object.keys(programs)], { cwd: home })).stdout
  } finally {
    rmSync(dir, { recursive: true, force: true })
  }
}

function install(home: string, programs: Readonly<Record<string, string>>): void {
  const modules = join(home, 'node_modules')
  mkdirSync(join(home, '..', 'bin'), { recursive: true })
  mkdirSync(modules, { recursive: true })
  writeFileSync(join(home, 'package.json'), '{ "name": "app", "private": true, "type": "commonjs" }\n')
  symlinkSync(root, join(modules, 'sepiola'))
  for (const name of ['@aws-sdk', '@grpc', '@types', 'isomorphic-git']) symlinkSync(join(root, 'node_modules', name), join(modules, name))
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(home, '..', 'bin', name), text)
    chmodSync(join(home, '..', 'bin', name), 0o755)
  }
}

/** Servers that the page leaves in the background end with its shell: they are of one process group. */
function runScript(dir: string, cwd: string): Promise<boolean> {
  const env = {
    ...process.env,
    PATH: [join(dir, 'bin'), dirname(process.execPath), process.env['PATH']].join(':'),
    HOME: cwd,
    SEPIOLA_DIR: undefined,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_CA_BUNDLE: undefined,
    NODE_OPTIONS: undefined,
    FORCE_COLOR: undefined,
  }
  return new Promise((resolve) => {
    const child = spawn('bash', [join(dir, 'page.sh')], { cwd, env, detached: true, stdio: 'ignore' })
    const endGroup = (): void => {
      try {
        process.kill(-(child.pid as number), 'SIGKILL')
      } catch {
        // Nothing of it is left.
      }
    }
    const timer = setTimeout(endGroup, PAGE_TIMEOUT_MS)
    child.once('exit', (code) => {
      clearTimeout(timer)
      endGroup()
      resolve(code === 0)
    })
  })
}

const dataFolders = (home: string): string[] =>
  readdirSync(home, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(home, entry.name, 'cluster.json')))
    .map(({ name }) => join(home, name))
