// Compiles the schemas in proto/ to JavaScript: a class, an encoder and a decoder for each message, and the schema of the gRPC API.
// gen-proto.ts writes the result.
import { basename, join } from 'node:path'
import protobuf, { type Field } from 'protobufjs'

interface Scalar {
  readonly ts: string
  readonly wire: number
  readonly empty: string
  /** The condition under which a non-null value is encoded. */
  readonly isSet: string
  readonly write: string
  /** The statements that read a value into `v`. */
  readonly read: readonly string[]
}
const varint = (more: string): string[] => ['v = b[p++]', `if (v > 127) { v = ${more}(b, p, v); p = w.readTo }`]
const ranged = (value: string): string[] => ['e = w.readEnd(b, p, to)', `v = ${value}`, 'p = e']
const scalars: Readonly<Record<string, Scalar>> = {
  uint32: { ts: 'number', wire: 0, empty: '0', isSet: 'v !== 0', write: 'w.writeU32(b, p, v)', read: varint('w.readU32') },
  uint64: { ts: 'number', wire: 0, empty: '0', isSet: 'v !== 0', write: 'w.writeU64(b, p, v)', read: varint('w.readU64') },
  int64: { ts: 'number', wire: 0, empty: '0', isSet: 'v !== 0', write: 'w.writeU64(b, p, v)', read: varint('w.readI64') },
  sint32: {
    ts: 'number',
    wire: 0,
    empty: '0',
    isSet: 'v !== 0',
    write: 'w.writeS32(b, p, v)',
    read: [...varint('w.readU32'), 'v = w.s32Of(v)'],
  },
  bool: {
    ts: 'boolean',
    wire: 0,
    empty: 'false',
    isSet: 'v !== false',
    write: 'w.writeU32(b, p, v ? 1 : 0)',
    read: [...varint('w.readU64'), 'v = v !== 0'],
  },
  fixed32: {
    ts: 'number',
    wire: 5,
    empty: '0',
    isSet: 'v !== 0',
    write: 'w.writeFixed32(b, p, v)',
    read: ['v = w.readFixed32(b, p)', 'p += 4'],
  },
  double: {
    ts: 'number',
    wire: 1,
    empty: '0',
    isSet: 'v !== 0',
    write: 'w.writeDouble(b, p, v)',
    read: ['v = w.readDouble(b, p)', 'p += 8'],
  },
  string: {
    ts: 'string',
    wire: 2,
    empty: "''",
    isSet: "v !== ''",
    write: 'w.writeText(b, p, v)',
    read: ranged('w.readText(b, w.readTo, e)'),
  },
  bytes: {
    ts: 'Uint8Array',
    wire: 2,
    empty: 'w.NO_BYTES',
    isSet: 'v.length > 0',
    write: 'w.writeBytes(b, p, v)',
    read: ranged('b.subarray(w.readTo, e)'),
  },
}

/** A uint64 with the option `jstype = JS_STRING`. It is a decimal string, because a number cannot hold all 64 bits. */
const decimal: Scalar = {
  ts: 'string',
  wire: 0,
  empty: "'0'",
  isSet: "v !== '0'",
  write: 'w.writeDecimal(b, p, v)',
  read: ['v = w.readDecimal(b, p)', 'p = w.readTo'],
}

const nameOf = (field: Field): string => field.resolvedType?.name ?? field.type
const scalarOf = (field: Field): Scalar | undefined => {
  if (field.resolvedType) return undefined
  if (field.type === 'uint64' && field.options?.['jstype'] === 'JS_STRING') return decimal
  const found = scalars[field.type]
  if (!found) throw new Error(`${field.fullName}: fields of type ${field.type} are not supported`)
  return found
}
const isOptional = (field: Field): boolean => field.options?.['proto3_optional'] === true
const tag = (field: Field, wire: number): number => (field.id << 3) | wire
const writeTag = (field: Field, wire: number): string => {
  const value = tag(field, wire)
  return value < 128 ? `b[p++] = ${value}` : `b[p++] = ${(value & 127) | 128}; b[p++] = ${value >> 7}`
}
const hasLength = (field: Field): boolean => field.map || (scalarOf(field)?.wire ?? 2) === 2

function emptyOf(field: Field): string {
  if (field.map) return 'w.NO_ENTRIES'
  if (field.repeated) return 'w.NONE'
  return isOptional(field) ? 'null' : (scalarOf(field)?.empty ?? 'null')
}

function writing(field: Field): string[] {
  const scalar = scalarOf(field)
  const get = `v = m.${field.name}`
  if (field.map) {
    const entry = `{ ${writeTag(field, 2)}; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }`
    return [get, `if (v != null) for (const k of Object.keys(v)) ${entry}`]
  }
  const message = `s = p++; p = write${nameOf(field)}(v, b, p); p = w.writeLength(b, s, p)`
  if (field.repeated) {
    const list = `const list = m.${field.name}`
    if (!scalar)
      return [`{ ${list}; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; ${writeTag(field, 2)}; ${message} } }`]
    const each = 'for (let i = 0; i < list.length; i++)'
    if (scalar.wire === 2) return [`{ ${list}; if (list != null) ${each} { v = list[i]; ${writeTag(field, 2)}; p = ${scalar.write} } }`]
    return [
      `{ ${list}; if (list != null && list.length > 0) { ${writeTag(field, 2)}; s = p++; ${each} { v = list[i]; p = ${scalar.write} } p = w.writeLength(b, s, p) } }`,
    ]
  }
  if (!scalar) return [get, `if (v != null) { ${writeTag(field, 2)}; ${message} }`]
  const set = isOptional(field) ? 'v != null' : `v != null && ${scalar.isSet}`
  return [get, `if (${set}) { ${writeTag(field, scalar.wire)}; p = ${scalar.write} }`]
}

function reading(field: Field): string[] {
  const scalar = scalarOf(field)
  const name = `m.${field.name}`
  if (field.map) {
    const fields =
      'while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }'
    return [
      `case ${tag(field, 2)}: {`,
      `e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; ${fields}`,
      `w.countItem(); if (${name} === w.NO_ENTRIES) ${name} = {}`,
      `if (k !== '__proto__') ${name}[k] = v`,
      'continue }',
    ]
  }
  const read = scalar?.read ?? ['e = w.readEnd(b, p, to)', `v = read${nameOf(field)}(b, w.readTo, e)`, 'p = e']
  const wire = scalar?.wire ?? 2
  if (!field.repeated) return [`case ${tag(field, wire)}: ${read.join('; ')}; ${name} = v; continue`]
  const push = `w.countItem(); if (${name} === w.NONE) ${name} = [v]; else ${name}.push(v)`
  const one = `case ${tag(field, wire)}: ${read.join('; ')}; ${push}; continue`
  if (wire === 2) return [one]
  return [
    one,
    `case ${tag(field, 2)}: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { ${read.join('; ')}; ${push} } w.checkEnd(p, end); continue }`,
  ]
}

function javascript({ name, fieldsArray }: protobuf.Type): string {
  const fields = [...fieldsArray].sort((a, b) => a.id - b.id)
  const lengths = fields.some((f) => hasLength(f) || f.repeated)
  return [
    `class ${name} {`,
    '  constructor(m) {',
    ...fields.map((field) => `    this.${field.name} = ${emptyOf(field)}`),
    '    if (m !== undefined) w.assign(this, m)',
    '  }',
    `  static encode(m) { return w.encode(write${name}, m) }`,
    `  static decode(b) { return w.decode(read${name}, b) }`,
    '}',
    `function write${name}(m, b, p) {`,
    `  let v${lengths ? ', s' : ''}`,
    ...fields.flatMap(writing).map((line) => `  ${line}`),
    '  return p',
    '}',
    `function read${name}(b, p, to) {`,
    `  const m = new ${name}()`,
    `  let v${lengths ? ', e' : ''}`,
    '  while (p < to) {',
    '    let t = b[p++]',
    '    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }',
    '    switch (t) {',
    ...fields.flatMap(reading).map((line) => `      ${line}`),
    '    }',
    '    p = w.skip(b, p, to, t)',
    '  }',
    '  w.checkEnd(p, to)',
    '  return m',
    '}',
  ].join('\n')
}

function declaration({ name, fieldsArray }: protobuf.Type): string {
  const typeOf = (field: Field): string => {
    const one = scalarOf(field)?.ts ?? `${nameOf(field)}.$Properties`
    if (field.map) return '{ [k: string]: string }'
    return field.repeated ? `${one}[]` : one
  }
  const isAbsent = (field: Field): boolean => isOptional(field) || (!field.repeated && !field.map && !scalarOf(field))
  return [
    `  class ${name} {`,
    ...fieldsArray.map((field) => `    ${field.name}${isAbsent(field) ? `?: ${typeOf(field)} | null` : `: ${typeOf(field)}`}`),
    `    constructor(properties?: ${name}.$Properties)`,
    `    static encode(message: ${name}.$Properties): Uint8Array`,
    '    /** @throws RangeError if the bytes are invalid. */',
    `    static decode(bytes: Uint8Array): ${name}`,
    '  }',
    `  namespace ${name} {`,
    '    interface $Properties {',
    ...fieldsArray.map((field) => `      ${field.name}?: ${typeOf(field)} | null`),
    '    }',
    '  }',
  ].join('\n')
}

/** Returns the schema of the gRPC service and of the messages that it reaches, in the JSON form that protobufjs loads. */
function apiSchema(service: protobuf.Service, messages: readonly protobuf.Type[]): object {
  const reached = new Set(service.methodsArray.flatMap((method) => [method.resolvedRequestType, method.resolvedResponseType]))
  for (const type of reached)
    for (const { resolvedType } of type?.fieldsArray ?? []) if (resolvedType instanceof protobuf.Type) reached.add(resolvedType)
  const nested = Object.fromEntries([service, ...messages.filter((type) => reached.has(type))].map((one) => [one.name, one.toJSON()]))
  return { nested: { sepiola: { nested } } }
}

/** @param schemas the names of the .proto files in the folder. @returns the lines of each generated file, by its name. */
export function compileSchemas(folder: string, schemas: string[]) {
  const root = new protobuf.Root()
  root.resolvePath = (_origin, target) => join(folder, basename(target))
  root.loadSync(schemas).resolveAll()
  const types = root.lookup('sepiola') as protobuf.Namespace
  const messages = types.nestedArray.filter((one) => one instanceof protobuf.Type)
  return {
    'sepiola.js': [
      "import * as w from '../wire.ts'",
      ...messages.map(javascript),
      `export const sepiola = { ${messages.map(({ name }) => name).join(', ')} }`,
    ],
    'sepiola.d.ts': ['export namespace sepiola {', ...messages.map(declaration), '}'],
    'api.js': [`export const apiSchema = ${JSON.stringify(apiSchema(types.lookupService('MonApi'), messages))}`],
    'api.d.ts': ["export const apiSchema: import('protobufjs').INamespace"],
  }
}
