// Describes the inputs of methods field by field, each with the values to draw from. The descriptions do not use the classes' codecs, so
// that a wrong codec shows as a difference.
import { Writer } from '../../../../src/ceph/encoding/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/random.ts'

/** Appends a drawn value. */
export type Shape = (writer: Writer, random: SimRandom) => unknown

const oneOf =
  <T>(write: (writer: Writer, value: T) => unknown) =>
  (...values: T[]): Shape =>
  (writer, random) =>
    write(writer, random.pick(values))

export const u8 = oneOf<number>((writer, value) => writer.u8(value))
export const u32 = oneOf<number>((writer, value) => writer.u32(value))
export const u64 = oneOf<number>((writer, value) => writer.u64(value))
export const str = oneOf<string>((writer, value) => writer.str(value))
export const raw = oneOf<Uint8Array>((writer, value) => writer.raw(value))

export const row =
  (...fields: Shape[]): Shape =>
  (writer, random) => {
    for (const field of fields) field(writer, random)
  }
export const either =
  (...choices: Shape[]): Shape =>
  (writer, random) =>
    random.pick(choices)(writer, random)
export const section =
  (version: number, ...fields: Shape[]): Shape =>
  (writer, random) =>
    writer.section(version, 1, () => row(...fields)(writer, random))
/** A list that has some of these items, in their order. Ceph encodes sets and maps in ascending order. */
export const someOf =
  (...items: Shape[]): Shape =>
  (writer, random) =>
    writer.list(
      items.filter(() => random.chance(0.6)),
      (item) => item(writer, random),
    )

export const none = row()
export const flag = u8(0, 1)
export const optional = (shape: Shape): Shape => either(u8(0), row(u8(1), shape))

export function draw(shape: Shape, random: SimRandom): Uint8Array {
  const writer = new Writer()
  shape(writer, random)
  return writer.finish()
}

/** Each key of `shapes` names one or more methods, separated by spaces. */
export const inputsOf = (shapes: Readonly<Record<string, Shape>>, random: SimRandom): Record<string, () => Uint8Array> =>
  Object.fromEntries(
    Object.entries(shapes).flatMap(([methods, shape]) => methods.split(' ').map((method) => [method, () => draw(shape, random)])),
  )
