// The SQL expression parser. Its methods are ordered by operator precedence, lowest first.
import { S3Error } from '../../../../common/errors.ts'
import { DEPTH_MAX, nestedTooDeeply } from '../limits.ts'
import type { TypeName } from '../values/convert.ts'
import { parseNumber } from '../values/numbers.ts'
import { SIDES } from '../values/strings.ts'
import { PARTS, Timestamp, UNITS } from '../values/timestamp.ts'
import type { Value } from '../values/value.ts'
import { acceptName, parseSteps } from './names.ts'
import type { Expression } from './syntax.ts'
import type { Tokens } from './tokens.ts'

const literal = (value: Value): Expression => ({ kind: 'literal', value })
const call = (name: string, args: readonly Expression[]): Expression => ({ kind: 'call', name, args })

const constants: Readonly<Record<string, Value>> = { TRUE: true, FALSE: false, NULL: null, MISSING: undefined }
const types: Readonly<Record<string, TypeName>> = {
  BOOL: 'BOOL',
  BOOLEAN: 'BOOL',
  INT: 'INT',
  INTEGER: 'INT',
  BIGINT: 'INT',
  FLOAT: 'FLOAT',
  DECIMAL: 'DECIMAL',
  NUMERIC: 'DECIMAL',
  STRING: 'STRING',
  VARCHAR: 'STRING',
  TIMESTAMP: 'TIMESTAMP',
}

/** @throws S3Error with one of AWS's parse error codes. */
export const parseExpression = (tokens: Tokens): Expression => new Parser(tokens).expression()

class Parser {
  readonly #tokens: Tokens
  #depth = 0

  constructor(tokens: Tokens) {
    this.#tokens = tokens
  }

  expression(): Expression {
    return this.#nested(() => this.#joined('OR', () => this.#joined('AND', () => this.#negation())))
  }

  #negation(): Expression {
    if (this.#tokens.accept('NOT')) return call('NOT', [this.#nested(() => this.#negation())])
    return this.#chain(['=', '<>', '!='], () => this.#chain(['<', '<=', '>', '>='], () => this.#predicate()))
  }

  #predicate(): Expression {
    const subject = this.#operand()
    const is = this.#tokens.accept('IS')
    const not = this.#tokens.accept('NOT')
    const test = is ? this.#isTest(subject) : this.#wordTest(subject)
    if (!not) return test ?? subject
    return call('NOT', [test ?? this.#tokens.fail('ParseExpectedKeyword', 'IN, BETWEEN or LIKE')])
  }

  #isTest(subject: Expression): Expression {
    const what = this.#tokens.accept('NULL', 'MISSING', 'TRUE', 'FALSE')
    return call(`IS ${what ?? this.#tokens.fail('ParseExpectedKeyword', 'NULL, MISSING, TRUE or FALSE')}`, [subject])
  }

  #wordTest(subject: Expression): Expression | undefined {
    const word = this.#tokens.accept('IN', 'BETWEEN', 'LIKE')
    if (!word) return undefined
    const args = [subject, word === 'IN' && this.#tokens.accept('(') ? this.#list(')') : this.#operand()]
    if (word === 'BETWEEN') this.#tokens.expect('AND')
    if (word === 'BETWEEN' || (word === 'LIKE' && this.#tokens.accept('ESCAPE'))) args.push(this.#operand())
    return call(word, args)
  }

  #operand(): Expression {
    return this.#chain(['||'], () => this.#chain(['+', '-'], () => this.#chain(['*', '/', '%'], () => this.#signed())))
  }

  #signed(): Expression {
    const sign = this.#tokens.accept('-', '+')
    return sign ? call(sign, [literal(0n), this.#nested(() => this.#signed())]) : (this.#literal() ?? this.#term())
  }

  #literal(): Expression | undefined {
    const tokens = this.#tokens
    const { kind, text, key } = tokens.peek()
    let value: Value
    if (kind === 'string') value = text
    else if (kind === 'number') value = parseNumber(text) ?? tokens.fail('LexerInvalidLiteral', 'a smaller number')
    else if (kind === 'backquoted') value = Timestamp.parse(text) ?? tokens.fail('LexerInvalidIONLiteral', 'a timestamp')
    else if (Object.hasOwn(constants, key)) value = constants[key]
    else return undefined
    tokens.take()
    return literal(value)
  }

  #term(): Expression {
    const tokens = this.#tokens
    if (tokens.accept('(')) return this.#before(')', this.expression())
    if (tokens.accept('[')) return this.#list(']')
    if (tokens.accept('CASE')) return this.#case()
    const { kind, key } = tokens.peek()
    const root = acceptName(tokens) ?? tokens.fail('ParseExpectedExpression', 'an expression')
    if (kind === 'word' && tokens.accept('(')) return this.#before(')', call(key, this.#arguments(key)))
    return { kind: 'path', root, steps: parseSteps(tokens) }
  }

  #case(): Expression {
    const tokens = this.#tokens
    const subject = tokens.peek().key === 'WHEN' ? undefined : this.expression()
    tokens.expect('WHEN', 'ParseExpectedWhenClause')
    const branches = this.#separated('WHEN', () => [this.#before('THEN', this.expression()), this.expression()] as const)
    return this.#before('END', { kind: 'case', subject, branches, otherwise: tokens.accept('ELSE') ? this.expression() : literal(null) })
  }

  #arguments(name: string): Expression[] {
    const tokens = this.#tokens
    if (tokens.accept('*')) {
      if (name !== 'COUNT') throw new S3Error('ParseUnsupportedCallWithStar', 'Only COUNT accepts * as its argument.')
      return []
    }
    if (name === 'CAST') return [this.#before('AS', this.expression()), this.#type()]
    if (name === 'TRIM') return this.#trimArguments()
    if (name === 'EXTRACT') return [this.#before('FROM', this.#datePart(PARTS)), this.expression()]
    if (name === 'DATE_ADD' || name === 'DATE_DIFF') return [this.#before(',', this.#datePart(UNITS)), ...this.#upTo(')')]
    if (name === 'COUNT' && tokens.peek().key === ')') tokens.fail('ParseNonUnaryAgregateFunctionCall', '* or an expression')
    const args = this.#upTo(')')
    if (name === 'SUBSTRING' && args.length === 1 && tokens.accept('FROM')) {
      args.push(this.expression())
      if (tokens.accept('FOR')) args.push(this.expression())
    }
    return args
  }

  /** The string, the characters to remove, and the side. */
  #trimArguments(): Expression[] {
    const side = literal(this.#tokens.accept(...SIDES) ?? 'BOTH')
    const first = this.#tokens.peek().key === 'FROM' ? literal(' ') : this.expression()
    return this.#tokens.accept('FROM') ? [this.expression(), first, side] : [first, literal(' '), side]
  }

  #datePart(parts: readonly string[]): Expression {
    return literal(this.#tokens.accept(...parts) ?? this.#tokens.fail('ParseExpectedDatePart', `one of ${parts.join(', ')}`))
  }

  #type(): Expression {
    const tokens = this.#tokens
    const type = types[tokens.peek().key] ?? tokens.fail('ParseExpectedTypeName', 'a type')
    tokens.take()
    // Precision and scale have no effect, as with AWS.
    if (type === 'DECIMAL' && tokens.accept('(')) {
      tokens.wholeNumber()
      if (tokens.accept(',')) tokens.wholeNumber()
      tokens.expect(')')
    }
    return literal(type)
  }

  #list(close: string): Expression {
    const items = this.#upTo(close)
    const values = items.flatMap((item) => (item.kind === 'literal' ? [item.value] : []))
    return this.#before(close, values.length === items.length ? literal(values) : call('[]', items))
  }

  /** Parses a comma-separated list of expressions, which may be empty. */
  #upTo(close: string): Expression[] {
    return this.#tokens.peek().key === close ? [] : this.#separated(',', () => this.expression())
  }

  /** Consumes the token that must follow a parsed expression. */
  #before(key: string, parsed: Expression): Expression {
    this.#tokens.expect(key)
    return parsed
  }

  #separated<T>(separator: string, item: () => T): T[] {
    const items = [item()]
    while (this.#tokens.accept(separator)) items.push(item())
    return items
  }

  /** Builds one call with all operands. Generated queries contain thousands of ORs, which must not count as nesting. */
  #joined(operator: string, operand: () => Expression): Expression {
    const operands = this.#separated(operator, operand)
    return operands.length === 1 ? (operands[0] as Expression) : call(operator, operands)
  }

  /** Parses left-associative operators. */
  #chain(operators: readonly string[], operand: () => Expression): Expression {
    let left = operand()
    while (operators.includes(this.#tokens.peek().key)) left = call(this.#tokens.take().key, [left, operand()])
    return left
  }

  #nested(parse: () => Expression): Expression {
    if (++this.#depth > DEPTH_MAX) throw nestedTooDeeply()
    const parsed = parse()
    this.#depth--
    return parsed
  }
}
