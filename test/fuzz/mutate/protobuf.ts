// Mutations of a protobuf message that follow its schema in proto/*.proto, so that it still decodes.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import protobuf, { type Field, type Type } from 'protobufjs'
import type { Draw } from '../engine/draw.ts'
import { EXTREMES, mutateBytes } from './bytes.ts'
import { mutateJson } from './json.ts'
import { mutateValue, oddText } from './text.ts'

export type Fields = Record<string, unknown>

const folder = join(import.meta.dirname, '..', '..', '..', 'proto')
const schemas = protobuf
  .loadSync(readdirSync(folder).flatMap((file) => (file.endsWith('.proto') ? join(folder, file) : [])))
  .resolveAll() as protobuf.Root
const TEXT = { max: 70_000 }

function mutatedValue(draw: Draw, field: Field, value: unknown): unknown {
  if (field.resolvedType instanceof protobuf.Type) return mutateOnce(draw, field.resolvedType, (value ?? {}) as Fields)
  if (field.type === 'bool') return !value
  if (field.type === 'bytes') return value ? mutateBytes(draw, value as Uint8Array) : draw.bytes(40)
  if (field.type !== 'string') return draw.chance(0.3) ? Number(value ?? 0) + draw.pick([-1, 1, 2]) : Number(draw.pick(EXTREMES))
  const text = String(value ?? '')
  try {
    return mutateJson(draw, JSON.parse(text), TEXT)
  } catch {
    return mutateValue(draw, text, TEXT)
  }
}

function mutateOnce(draw: Draw, type: Type, message: Fields): Fields {
  const present = type.fieldsArray.filter(({ name }) => name in message)
  const containers = present.filter(({ repeated, resolvedType }) => repeated && resolvedType)
  const field = draw.pick(draw.pick([type.fieldsArray, present, present, containers, containers].filter(({ length }) => length > 0)) ?? [])
  if (!field) return message
  const { [field.name]: value, ...others } = message
  if (draw.chance(0.08)) return others
  if (field.map) return { ...others, [field.name]: { ...(value as Fields), [oddText(draw)]: mutatedValue(draw, field, undefined) } }
  if (!field.repeated) return { ...others, [field.name]: mutatedValue(draw, field, value) }
  const items = (value ?? []) as unknown[]
  const at = draw.below(items.length)
  const item = mutatedValue(draw, field, items[at])
  const times = JSON.stringify(item).length > 300 ? 1 : draw.pick([1, 1, 1, 1, 1, 1, 2, 2, 300])
  return { ...others, [field.name]: items.toSpliced(at, draw.pick([0, 1, 1, 1]), ...Array(times).fill(item)) }
}

export const mutateMessage = (draw: Draw, typeName: string, message: Fields): Fields =>
  draw.repeatedly(message, (current) => mutateOnce(draw, schemas.lookupType(typeName), current))
