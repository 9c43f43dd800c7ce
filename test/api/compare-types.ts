// Finds what a release declared and the current declarations have removed or narrowed. The compiler's own assignability cannot do this alone: classes
// with private fields are never assignable across versions, methods are compared bivariantly, and a removed option is no error to it.
import { isOwn, isPublic, ts } from './compiler.ts'

/** 'out': the library passes the value to the program. 'in': the program passes it to the library. */
type Direction = 'in' | 'out'
const flip = (direction: Direction): Direction => (direction === 'in' ? 'out' : 'in')

export interface CompareRules {
  /** Whether the symbol is a class that is reachable from the declarations but is not part of the public interface. */
  isInternal(symbol: ts.Symbol): boolean
  /** Interfaces whose values a program obtains from the library and passes back. They may gain members. */
  readonly handles: ReadonlySet<string>
}

const PRIMITIVE = ts.TypeFlags.StringLike | ts.TypeFlags.NumberLike | ts.TypeFlags.BooleanLike
const UNCHECKED = ts.TypeFlags.Any | ts.TypeFlags.Instantiable
const isOptional = (symbol: ts.Symbol): boolean => (symbol.flags & ts.SymbolFlags.Optional) !== 0
const isObject = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0
const membersOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type])
/** The rollup numbers names that collide, and the compiler numbers well-known symbols. */
const plainName = (name: string): string => name.replace(/(_|@)\d+$/, '')
const nameOf = (type: ts.Type): string => plainName((type.aliasSymbol ?? type.symbol)?.name ?? '')

export class TypeComparer {
  readonly #checker: ts.TypeChecker
  readonly #rules: CompareRules
  readonly #results = { in: new Map<ts.Type, Map<ts.Type, string[]>>(), out: new Map<ts.Type, Map<ts.Type, string[]>>() }

  constructor(checker: ts.TypeChecker, rules: CompareRules) {
    this.#checker = checker
    this.#rules = rules
  }

  /** The breaking changes between two versions of an exported function, constant or class. */
  compareValue(path: string, old: ts.Symbol, now: ts.Symbol): string[] {
    if (!(old.flags & ts.SymbolFlags.Value)) return []
    if (!(now.flags & ts.SymbolFlags.Value)) return [`${path} is no longer a value`]
    return this.#compare(path, this.#checker.getTypeOfSymbol(old), this.#checker.getTypeOfSymbol(now), 'out')
  }

  /**
   * The breaking changes of an exported type. Call it after `compareValue` of all exports, which shows whether programs pass or receive the
   * type.
   */
  compareType(path: string, old: ts.Symbol, now: ts.Symbol): string[] {
    if (!(old.flags & ts.SymbolFlags.Type)) return []
    if (!(now.flags & ts.SymbolFlags.Type)) return [`${path} is no longer a type`]
    const [before, after] = [this.#checker.getDeclaredTypeOfSymbol(old), this.#checker.getDeclaredTypeOfSymbol(now)]
    const isOnlyPassed = membersOf(before).every(
      (member) => !isObject(member) || (this.#results.in.has(member) && !this.#results.out.has(member)),
    )
    return this.#compare(path, before, after, isOnlyPassed ? 'in' : 'out')
  }

  #compare(path: string, old: ts.Type, now: ts.Type, direction: Direction): string[] {
    if (old === now || (old.flags | now.flags) & UNCHECKED) return []
    // A parameter that took an instance of a class may be widened to an interface that the class satisfies.
    if (direction === 'in' && old.isClass() && isObject(now) && !now.isClass() && this.#checker.isTypeAssignableTo(old, now)) return []
    if (direction === 'in' && (old.isClass() || this.#rules.handles.has(nameOf(old)))) return this.#compare(path, old, now, 'out')
    if (!isObject(old) || !isObject(now)) return this.#compareAlternatives(path, old, now, direction)
    const known = this.#results[direction].get(old) ?? new Map<ts.Type, string[]>()
    this.#results[direction].set(old, known)
    if (!known.has(now)) {
      // A recursive type is assumed to match while it is being compared.
      known.set(now, [])
      const name = isOwn(old.aliasSymbol ?? old.symbol) && /^[A-Z]/.test(nameOf(old)) ? nameOf(old) : path
      known.set(now, [...new Set(this.#compareObjects(name, old, now, direction))])
    }
    return known.get(now) as string[]
  }

  /** Each member of the union that is passed must match a member of the union that is accepted. */
  #compareAlternatives(path: string, old: ts.Type, now: ts.Type, direction: Direction): string[] {
    const checker = this.#checker
    const [given, accepted] = direction === 'in' ? [old, now] : [now, old]
    if (accepted.flags & ts.TypeFlags.Unknown || (direction === 'out' && old.flags & ts.TypeFlags.Void)) return []
    return membersOf(given).flatMap((member) => {
      const changed = [`${path} changed from ${checker.typeToString(old)} to ${checker.typeToString(now)}`]
      if (!isObject(member)) {
        // A result may have new error codes, states and the like.
        const widened = (type: ts.Type): ts.Type =>
          direction === 'out' && type.flags & PRIMITIVE ? checker.getBaseTypeOfLiteralType(type) : type
        return membersOf(accepted).some((other) => other.flags & UNCHECKED || checker.isTypeAssignableTo(member, widened(other)))
          ? []
          : changed
      }
      const candidates = membersOf(accepted).filter(isObject)
      const namesakes = candidates.filter((other) => nameOf(other) === nameOf(member))
      const attempts = (namesakes.length > 0 ? namesakes : candidates).map((other) =>
        direction === 'in' ? this.#compare(path, member, other, direction) : this.#compare(path, other, member, direction),
      )
      return attempts.sort((a, b) => a.length - b.length)[0] ?? changed
    })
  }

  #compareObjects(path: string, old: ts.Type, now: ts.Type, direction: Direction): string[] {
    const checker = this.#checker
    if (old.symbol && this.#rules.isInternal(old.symbol)) return []
    const isGeneric = (type: ts.Type): type is ts.TypeReference => ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0
    const isStandard = (type: ts.Type): boolean => checker.isTupleType(type) || (isGeneric(type) && !isOwn(type.symbol))
    if (isStandard(old) && isStandard(now)) {
      // Promise, Array, Map and the like: the same container, or a compatible container, with matching contents.
      const [before, after] = [old, now].map((type) => checker.getTypeArguments(type as ts.TypeReference)) as [ts.Type[], ts.Type[]]
      const [given, accepted] = direction === 'in' ? [old, now] : [now, old]
      const lacks = accepted.getProperties().find((one) => !isOptional(one) && !this.#property(given, one.name))
      if (lacks) return [`${path} changed from ${checker.typeToString(old)} to ${checker.typeToString(now)}`]
      return before.flatMap((type, i) => (after[i] ? this.#compare(path, type, after[i], direction) : []))
    }
    // Instantiations of a generic type can expand without end, so its declaration is compared instead.
    if (isGeneric(old) && isGeneric(now) && old !== old.target && nameOf(old) === nameOf(now))
      return this.#compare(path, old.target, now.target, direction)
    return [
      ...this.#compareProperties(path, old, now, direction),
      ...this.#compareSignatures(path, old.getCallSignatures(), now.getCallSignatures(), direction),
      ...this.#compareSignatures(`new ${path}`, old.getConstructSignatures(), now.getConstructSignatures(), direction),
    ]
  }

  #property(type: ts.Type, name: string): ts.Symbol | undefined {
    return (
      type.getProperty(name) ??
      (name.startsWith('__@') ? type.getProperties().find((one) => plainName(one.name) === plainName(name)) : undefined)
    )
  }

  #compareProperties(path: string, old: ts.Type, now: ts.Type, direction: Direction): string[] {
    const typeOf = (symbol: ts.Symbol): ts.Type => this.#checker.getTypeOfSymbol(symbol)
    const problems = old
      .getProperties()
      .filter(isPublic)
      .flatMap((before) => {
        const after = this.#property(now, before.name)
        if (!after || !isPublic(after)) return [`${path}.${plainName(before.name)} was removed`]
        return isOwn(before) || isOwn(after) || !before.declarations
          ? this.#compare(`${path}.${before.name}`, typeOf(before), typeOf(after), direction)
          : []
      })
    const required = direction === 'in' ? now.getProperties().filter((one) => !isOptional(one) && !this.#property(old, one.name)) : []
    return [...problems, ...required.map(({ name }) => `${path}.${name} is new and required`)]
  }

  /** Each overload of the release must match a current overload. */
  #compareSignatures(path: string, old: readonly ts.Signature[], now: readonly ts.Signature[], direction: Direction): string[] {
    const isCallable = ({ declaration }: ts.Signature): boolean =>
      !declaration || !(ts.getCombinedModifierFlags(declaration as ts.Declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier)
    return old.filter(isCallable).flatMap((before) => {
      const attempts = now.filter(isCallable).map((after) => this.#compareSignature(path, before, after, direction))
      return attempts.sort((a, b) => a.length - b.length)[0] ?? [`${path} can no longer be called`]
    })
  }

  #compareSignature(path: string, old: ts.Signature, now: ts.Signature, direction: Direction): string[] {
    const checker = this.#checker
    const [caller, callee] = direction === 'out' ? [old, now] : [now, old]
    const isNeeded = ({ valueDeclaration: node }: ts.Symbol): boolean =>
      !node || !ts.isParameter(node) || !(node.dotDotDotToken || checker.isOptionalParameter(node))
    const unfilled = callee.parameters.slice(caller.parameters.length).filter(isNeeded)
    const problems = unfilled.map(({ name }) => `${path} has the ${direction === 'out' ? 'new required' : 'removed'} parameter ${name}`)
    for (const [i, before] of old.parameters.entries()) {
      const after = now.parameters[i]
      if (after)
        problems.push(
          ...this.#compare(`${path}(${before.name})`, checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(after), flip(direction)),
        )
      else if (direction === 'out') problems.push(`${path} no longer takes the parameter ${before.name}`)
    }
    return [...problems, ...this.#compare(`${path}()`, old.getReturnType(), now.getReturnType(), direction)]
  }
}
