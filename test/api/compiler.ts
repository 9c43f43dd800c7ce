// The TypeScript compiler that is bundled with API Extractor. The project's own compiler has no stable programming interface.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from '../../node_modules/@microsoft/api-extractor/node_modules/typescript/lib/typescript.js'

export { ts }

export const COMPILER_OPTIONS = {
  module: 'nodenext',
  target: 'es2024',
  lib: ['es2024', 'esnext'],
  strict: true,
  skipLibCheck: true,
  types: ['node'],
  typeRoots: [join(import.meta.dirname, '..', '..', 'node_modules', '@types')],
}

export interface Entry {
  /** 'cluster' for the main entry, otherwise its subpath as an identifier: 'env_node'. */
  readonly name: string
  readonly declarations: string
  readonly module: string
}

/** The `exports` of a built checkout. */
export function entriesOf(root: string): Entry[] {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: Record<string, string | { types: string; default: string }>
  }
  return Object.entries(exports).flatMap(([subpath, files]) => {
    if (typeof files === 'string') return []
    const name = subpath === '.' ? 'cluster' : subpath.slice(2).replace(/\W/g, '_')
    return [{ name, declarations: join(root, files.types), module: join(root, files.default) }]
  })
}

export const createProgram = (files: readonly string[]): ts.Program =>
  ts.createProgram(files, ts.convertCompilerOptionsFromJson(COMPILER_OPTIONS, '/').options)

export const resolveAlias = (checker: ts.TypeChecker, symbol: ts.Symbol): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol

/** The exports of a module or namespace, with aliases resolved. */
export function exportsOf(checker: ts.TypeChecker, module: ts.Symbol): Map<string, ts.Symbol> {
  return new Map(checker.getExportsOfModule(module).map((symbol) => [symbol.name, resolveAlias(checker, symbol)]))
}

export function exportsOfFile(program: ts.Program, file: string): Map<string, ts.Symbol> {
  const checker = program.getTypeChecker()
  return exportsOf(checker, checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol)
}

/** Whether Sepiola declares the symbol, and not the language or Node. */
export const isOwn = (symbol: ts.Symbol | undefined): boolean =>
  symbol?.declarations?.some((declaration) => !declaration.getSourceFile().fileName.includes('/node_modules/')) === true

export function isPublic({ name, valueDeclaration }: ts.Symbol): boolean {
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected
  return !name.includes('#') && !(valueDeclaration && ts.getCombinedModifierFlags(valueDeclaration) & hidden)
}
