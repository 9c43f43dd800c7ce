// The words that start this program again when the user pastes them into another terminal.
//
// `sepiola` needs a global installation. `npx sepiola` needs a project that has the package, and would otherwise fetch a package of that
// name. In a clone, npx also selects the clone's own Node, whereas the machine's may be too old.
import { existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import { runtimeWords, thisRuntime } from './runtime.ts'
import { commandWord } from './shell.ts'

interface Launch {
  readonly script: string
  readonly executable: string
  readonly cwd: string
  readonly variables: NodeJS.ProcessEnv
}

const thisLaunch = (): Launch => ({
  script: process.argv[1] ?? '',
  executable: process.execPath,
  cwd: process.cwd(),
  variables: process.env,
})

const IN_PACKAGE = join('dist', 'sepiola.js')
const IN_PROJECT = join('node_modules', 'sepiola', IN_PACKAGE)

const isSame = (path: string, other: string): boolean => existsSync(path) && existsSync(other) && realpathSync(path) === realpathSync(other)

/** Returns the folder in which the user typed the command. npm runs a package's script in that package's folder instead. */
export function typedIn({ cwd, variables }: Launch = thisLaunch()): string {
  const { INIT_CWD: typed, npm_package_json: manifest } = variables
  return typed && manifest && isSame(dirname(manifest), cwd) ? typed : cwd
}

/** npx looks at the nearest package's own programs, and then at the packages in each folder above. */
function isFoundByNpx(script: string, from: string): boolean {
  for (let folder = resolve(from), isNearest = true; ; folder = dirname(folder)) {
    if (isNearest && existsSync(join(folder, 'package.json'))) {
      if (isSame(join(folder, IN_PACKAGE), script)) return true
      isNearest = false
    }
    if (existsSync(join(folder, IN_PROJECT))) return isSame(join(folder, IN_PROJECT), script)
    if (dirname(folder) === folder) return false
  }
}

/** Returns the file that a name selects in the user's shell, whose PATH lacks the folders that npm adds for its children. */
function onPath(name: string, { PATH = '' }: NodeJS.ProcessEnv): string | undefined {
  const folders = PATH.split(delimiter).filter((folder) => folder !== '' && !folder.endsWith(join('node_modules', '.bin')))
  return folders.flatMap((folder) => [join(folder, name), join(folder, `${name}.exe`)]).find((path) => existsSync(path))
}

export function invocation(launch: Launch = thisLaunch()): string {
  const { script, executable, variables } = launch
  if (thisRuntime.name === 'Node' && isFoundByNpx(script, typedIn(launch))) return 'npx sepiola'
  const global = onPath('sepiola', variables)
  // On Windows, npm writes a script beside its folder of packages, instead of a link.
  if (global && (isSame(global, script) || isSame(join(dirname(global), IN_PROJECT), script))) return 'sepiola'
  const runtime = thisRuntime.name.toLowerCase()
  const words = [isSame(onPath(runtime, variables) ?? '', executable) ? runtime : executable, ...runtimeWords([]), script]
  return words.map((word) => commandWord(word)).join(' ')
}

/**
 * Whether npx or a script of npm has started this very program, in a project in which npx finds it again. Other programs pass npm's
 * variables on to their children, so the command that npm ran must name Sepiola.
 */
export function isStartedByNpm(given?: Launch): boolean {
  // Deno may lack the permission to read the variables and the working directory.
  if (thisRuntime.name !== 'Node') return false
  const launch = given ?? thisLaunch()
  const words = (launch.variables['npm_lifecycle_script'] ?? '').split(/[\s"'/\\]/)
  return (words.includes('sepiola') || words.includes('sepiola.js')) && invocation(launch) === 'npx sepiola'
}
