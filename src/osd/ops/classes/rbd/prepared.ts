// Methods that act on their object before they decode their input. As in Ceph, that action decides the error code of a call with an invalid
// input, and it remains in effect if the call fails with FAILOK.
import type { ClassMethod, ClassObject } from '../types.ts'

export const preparedBy = <M extends ClassMethod>(prepare: (object: ClassObject) => unknown, method: M): M => ({
  ...method,
  async run(object: ClassObject, input: Uint8Array) {
    await prepare(object)
    return method.run(object, input)
  },
})

export const creating = (method: ClassMethod): ClassMethod => preparedBy((object) => object.create(false), method)
