// Generates the API reference in docs/reference/api from the declarations of the last build. With --check, fails if it is stale.
import { createProgram, resolveAlias, ts } from '../test/api/compiler.ts'
import { declarationOf, entryPoints } from './build/manifest.ts'
import { fenced, writePage } from './generated-pages.ts'

interface Page {
  readonly name: string
  readonly summary: string
  /** The package's entries, with `_` in place of `-`. */
  readonly entries: readonly string[]
  /** The exports that most users need. They are listed first. */
  readonly first?: readonly string[]
}

const pages: readonly Page[] = [
  {
    name: 'cluster',
    summary: 'Start a cluster, inject faults and run simulations',
    entries: ['cluster'],
    first: ['Cluster', 'ClusterOptions'],
  },
  {
    name: 'fixtures',
    summary: 'Use a cluster in Vitest, Jest and `node:test`',
    entries: ['vitest', 'jest', 'node_test', 'global_setup', 'global_teardown'],
    first: ['useCluster'],
  },
  {
    name: 'testcontainers',
    summary: 'Run a cluster in containers with Testcontainers',
    entries: ['testcontainers'],
    first: ['SepiolaContainer', 'StartedSepiolaContainer'],
  },
  { name: 'librados', summary: 'Read and write RADOS objects', entries: ['librados'], first: ['Rados', 'ConnectOptions', 'IoCtx'] },
  { name: 'rbd', summary: 'Use block images and serve them over NBD', entries: ['rbd'], first: ['RBD', 'Image'] },
  { name: 'cephfs', summary: 'Use the file system', entries: ['cephfs'], first: ['FileSystem', 'MountOptions', 'FileHandle'] },
  { name: 'rgw', summary: 'Run and administer an S3 gateway', entries: ['rgw'], first: ['startRgw', 'RgwOptions', 'Rgw', 'UserStore'] },
]

// The rolled-up declarations rename types whose names collide.
const entries = Object.entries(entryPoints).map(([name, source]) => ({ name: name.replace('-', '_'), declarations: declarationOf(source) }))
const program = createProgram(entries.map(({ declarations }) => declarations))
const checker = program.getTypeChecker()

const resolve = (symbol: ts.Symbol): ts.Symbol => resolveAlias(checker, symbol)
const specifierOf = (entry: string): string =>
  entry === 'cluster' ? 'sepiola' : `sepiola/${entry.replace('_', entry.startsWith('env_') ? '/' : '-')}`

function exportsOf(entry: string): ts.Symbol[] {
  const file = program.getSourceFile(entries.find(({ name }) => name === entry)?.declarations ?? '')
  const module = file && checker.getSymbolAtLocation(file)
  if (!module) throw new Error(`the entry '${entry}' has no declarations: run npm run build`)
  return checker.getExportsOfModule(module).sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Returns the statements that declare a symbol, with their doc comments. Overloads and merged declarations have several. */
const statementsOf = (symbol: ts.Symbol): ts.Node[] =>
  (resolve(symbol).declarations ?? []).map((node) => (ts.isVariableDeclaration(node) ? node.parent.parent : node))

function declarationText(symbol: ts.Symbol): string {
  return statementsOf(symbol)
    .map((node) => node.getSourceFile().text.slice(node.getStart(undefined, true), node.end))
    .join('\n')
    .replace(/^(?:export )?(?:declare )?/gm, '')
    .replace(/^ *(?:#private;|private constructor\(\);)\n/gm, '')
    .replace(/import\("[^"]+"\)\./g, '')
    .replace(/^(?: {4})+/gm, (indent) => indent.slice(indent.length / 2))
}

const exported = new Set(entries.flatMap(({ name }) => exportsOf(name).map(resolve)))

/** Returns the project's interfaces and type aliases that a declaration refers to, but that no entry exports. */
function supportingTypes(symbol: ts.Symbol): ts.Symbol[] {
  const found: ts.Symbol[] = []
  const visit = (node: ts.Node): void => {
    const name = ts.isTypeReferenceNode(node) ? node.typeName : ts.isExpressionWithTypeArguments(node) ? node.expression : undefined
    const referenced = name && checker.getSymbolAtLocation(name)
    if (referenced) found.push(resolve(referenced))
    ts.forEachChild(node, visit)
  }
  statementsOf(symbol).forEach(visit)
  return found.filter(
    (type) =>
      type.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.TypeAlias) &&
      !exported.has(type) &&
      statementsOf(type).every((node) => /\/dist\/declarations\/(?!proto\/)/.test(node.getSourceFile().fileName)),
  )
}

const section = (level: string, symbol: ts.Symbol): string[] => [
  `${level} ${symbol.name}`,
  '',
  ...fenced('typescript', declarationText(symbol)),
]
const write = (name: string, lines: readonly string[]): void =>
  writePage(`docs/reference/api/${name}.md`, "scripts/gen-api.ts from the package's declarations", lines)

for (const { name, summary, entries: own, first = [] } of pages) {
  const lines = [`# API reference: ${name}`, '', `${summary}.`, '']
  const printed = new Set<ts.Symbol>()
  const rank = (symbol: ts.Symbol): number => (first.includes(symbol.name) ? first.indexOf(symbol.name) : first.length)
  for (const entry of own) {
    const symbols = exportsOf(entry).sort((a, b) => rank(a) - rank(b))
    const repeated = symbols.filter((symbol) => printed.has(resolve(symbol)))
    lines.push(`## Exports of \`${specifierOf(entry)}\``, '')
    if (repeated.length > 0) lines.push(`These exports are described above: ${repeated.map(({ name }) => `\`${name}\``).join(', ')}.`, '')
    for (const symbol of symbols.filter((symbol) => !repeated.includes(symbol))) {
      printed.add(resolve(symbol))
      lines.push(...section('###', symbol))
    }
  }
  const supporting = [...new Set([...printed].flatMap(supportingTypes))].sort((a, b) => (a.name < b.name ? -1 : 1))
  if (supporting.length > 0)
    lines.push('## Supporting types', '', 'The declarations above refer to these types. The package does not export them.', '')
  write(name, [...lines, ...supporting.flatMap((symbol) => section('###', symbol))])
}

const buildingBlocks = entries.map(({ name }) => name).filter((entry) => !pages.some((page) => page.entries.includes(entry)))
write('README', [
  '# API reference',
  '',
  "These pages contain the package's type declarations and doc comments, which your editor also shows.",
  '',
  '| Page | Import from | Purpose |',
  '|---|---|---|',
  ...pages.map(
    ({ name, summary, entries }) =>
      `| [${name}](${name}.md) | ${entries.map((entry) => `\`${specifierOf(entry)}\``).join(', ')} | ${summary} |`,
  ),
  '',
  '## Building blocks',
  '',
  'The remaining entries export the parts from which a cluster is built. You need them only to run a daemon or a CRUSH calculation by itself.',
  '[How Sepiola is built](../../internals/README.md) describes them.',
  '',
  ...buildingBlocks.flatMap((entry) => [
    `### \`${specifierOf(entry)}\``,
    '',
    exportsOf(entry)
      .map(({ name }) => `\`${name}\``)
      .join(', '),
    '',
  ]),
])
