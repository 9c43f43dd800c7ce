// Finds, in the public declarations, every parameter that is an options object: of exported functions, constructors and static members, and of the
// methods of the objects that these return.
import { entriesOf, exportsOfFile, isOwn, isPublic, ts } from './compiler.ts'

export interface OptionParameter {
  /** 'createNodeEnv', 'new SimWorld', 'Cluster.start' or 'Image#read'. */
  readonly callee: string
  readonly index: number
  readonly keys: readonly string[]
  readonly declaration: ts.ParameterDeclaration
}

/**
 * @param isSkipped whether the methods of a type are left out.
 * @param standsAlone whether a parameter that is not an object counts as an option. Its name is then the only key.
 */
export function optionParameters(
  program: ts.Program,
  root: string,
  isSkipped: (type: string) => boolean,
  standsAlone: (parameter: ts.ParameterDeclaration) => boolean = () => false,
): OptionParameter[] {
  const checker = program.getTypeChecker()
  const found = new Map<string, OptionParameter>()
  const visited = new Set<ts.Symbol>()
  const ownMembers = (type: ts.Type): ts.Symbol[] => type.getProperties().filter((member) => isOwn(member) && isPublic(member))

  /** An options object is a plain object that has an optional key, and is named as such or can be left out. */
  function keysOf(parameter: ts.Symbol, declaration: ts.ParameterDeclaration): string[] {
    if (standsAlone(declaration)) return [parameter.name]
    const type = checker.getNonNullableType(checker.getTypeOfSymbol(parameter))
    const isNamedSo =
      /(Options|Faults?|Work|Change|SimpleRule|BucketSpec|AccessTest|AllocHint)\b/.test(declaration.type?.getText() ?? '') ||
      /^(options|__\d)$/.test(parameter.name)
    if (!isNamedSo && !checker.isOptionalParameter(declaration)) return []
    const objects = (type.isUnion() ? type.types : [type]).filter(
      (one) => !one.isClass() && ownMembers(one).some(({ flags }) => flags & ts.SymbolFlags.Optional),
    )
    return objects.flatMap((one) => ownMembers(one).map(({ name }) => name))
  }
  function visitCalls(callee: string, signatures: readonly ts.Signature[]): void {
    for (const signature of signatures) {
      for (const [index, parameter] of signature.parameters.entries()) {
        const declaration = parameter.valueDeclaration as ts.ParameterDeclaration | undefined
        const keys = declaration && isOwn(parameter) ? keysOf(parameter, declaration) : []
        if (declaration && keys.length > 0 && !found.has(`${callee} ${index}`))
          found.set(`${callee} ${index}`, { callee, index, keys, declaration })
      }
      visitResult(signature.getReturnType())
    }
  }
  function visitResult(type: ts.Type): void {
    if (type.isUnionOrIntersection()) type.types.forEach(visitResult)
    const { symbol } = type
    if (symbol?.name === 'Promise') checker.getTypeArguments(type as ts.TypeReference).forEach(visitResult)
    if (!isOwn(symbol) || visited.has(symbol) || !/^[A-Z]/.test(symbol.name) || isSkipped(symbol.name)) return
    visited.add(symbol)
    for (const member of ownMembers(type))
      visitCalls(`${symbol.name}#${member.name}`, checker.getNonNullableType(checker.getTypeOfSymbol(member)).getCallSignatures())
  }
  function visitValue(name: string, type: ts.Type): void {
    visitCalls(name, type.getCallSignatures())
    visitCalls(`new ${name}`, type.getConstructSignatures())
    for (const member of ownMembers(type)) visitValue(`${name}.${member.name}`, checker.getTypeOfSymbol(member))
  }

  for (const entry of entriesOf(root)) {
    for (const [name, symbol] of exportsOfFile(program, entry.declarations)) {
      if (symbol.flags & ts.SymbolFlags.Value) visitValue(name, checker.getTypeOfSymbol(symbol))
      if (symbol.flags & ts.SymbolFlags.Type) visitResult(checker.getDeclaredTypeOfSymbol(symbol))
    }
  }
  return [...found.values()]
}
