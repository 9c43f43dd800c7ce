// The registry of object classes for all OSDs in this process: the built-in classes and those registered by the embedding program.
import { casClass } from './cas.ts'
import { notForCeph } from './encodings.ts'
import { helloClass } from './hello.ts'
import { journalClass } from './journal/mod.ts'
import { lockClass } from './lock.ts'
import { logClass } from './log.ts'
import { numopsClass } from './numops.ts'
import { rbdClass } from './rbd/mod.ts'
import { refcountClass } from './refcount.ts'
import { rgwClass } from './rgw.ts'
import type { ClassMethod, ObjectClass } from './types.ts'
import { versionClass } from './version.ts'

const classes = new Map<string, ObjectClass>([
  ['cas', notForCeph(casClass)],
  ['lock', lockClass],
  ['log', logClass],
  ['numops', numopsClass],
  ['rbd', rbdClass],
  ['refcount', refcountClass],
  ['rgw', notForCeph(rgwClass)],
  ['version', versionClass],
])
const builtIn: ReadonlySet<string> = new Set(classes.keys())
// A program may replace these two classes, because existing programs used the names before the classes were built in.
classes.set('hello', helloClass).set('journal', journalClass)
const shipped: ReadonlySet<ObjectClass | undefined> = new Set(classes.values())
const NAME = /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/

/**
 * Registers an object class with every OSD in this process, replacing any class previously registered under that name. All OSDs of a
 * cluster must agree on which methods write, so register classes before the OSDs start.
 * @throws TypeError if the name or a method is invalid, or if the name belongs to a built-in class other than `hello` or `journal`.
 */
export function registerClass(name: string, methods: ObjectClass): void {
  if (!NAME.test(name))
    throw new TypeError(
      `invalid object class name ${JSON.stringify(name)}: expected up to 64 letters, digits, '_', '.' or '-', starting with a letter or '_'`,
    )
  if (builtIn.has(name)) throw new TypeError(`cannot register object class ${name}: the name belongs to a built-in class`)
  for (const [method, { write, run }] of Object.entries(methods)) {
    if (!NAME.test(method) || typeof write !== 'boolean' || typeof run !== 'function') {
      throw new TypeError(
        `invalid method ${method} of object class ${name}: expected a valid name and { write: boolean, run(object, input) }`,
      )
    }
  }
  classes.set(name, methods)
}

/**
 * Registers the default export of a module, which must be an object that maps class names to classes. `path` appears in error messages.
 * @throws TypeError as `registerClass` does.
 */
export function registerModule(path: string, exported: unknown): void {
  if (typeof exported !== 'object' || exported === null)
    throw new TypeError(`cannot load object classes from ${path}: expected a default export that maps class names to object classes`)
  for (const [name, methods] of Object.entries(exported as Record<string, ObjectClass>)) registerClass(name, methods)
}

export const hasClass = (cls: string): boolean => classes.has(cls)
/** Whether the class is one of Ceph's, rather than a program's. */
export const isCephClass = (cls: string): boolean => shipped.has(classes.get(cls))

export function findMethod(cls: string, method: string): ClassMethod | undefined {
  const found = classes.get(cls)
  return found && Object.hasOwn(found, method) ? found[method] : undefined
}

/** Every method, as CLASS.METHOD. */
export const allMethods = (): string[] => [...classes].flatMap(([cls, methods]) => Object.keys(methods).map((name) => `${cls}.${name}`))
