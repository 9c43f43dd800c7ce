// Lists what the entries of a built checkout export at run time: values, their properties, and the members of classes.
import { pathToFileURL } from 'node:url'
import { entriesOf } from './compiler.ts'

const BUILT_IN: ReadonlySet<unknown> = new Set([null, Object.prototype, Function.prototype])
const OF_EVERY_FUNCTION = ['name', 'length', 'prototype', 'constructor', 'Symbol(Symbol.toStringTag)']

/** Includes inherited members, but not those of Node's classes, which differ between its versions. */
function membersOf(value: object): string[] {
  const names: string[] = []
  for (let at = value; !BUILT_IN.has(at) && !isOfNode(at); at = Object.getPrototypeOf(at)) names.push(...Reflect.ownKeys(at).map(String))
  return [...new Set(names)].filter((name) => !OF_EVERY_FUNCTION.includes(name))
}
function isOfNode(value: object): boolean {
  const { name } = typeof value === 'function' ? value : (value.constructor ?? Object)
  return ['Error', 'EventEmitter', 'Readable', 'Writable'].includes(name)
}

/** One line for each: 'librados Rados', 'librados Rados.connect', 'librados Rados#openPool'. */
export async function runtimeMembers(root: string): Promise<string[]> {
  const lines: string[] = []
  // Vitest refuses to be imported outside of its own runs. The declarations cover that entry.
  for (const entry of entriesOf(root).filter(({ name }) => name !== 'vitest')) {
    for (const [name, value] of Object.entries<unknown>(await import(pathToFileURL(entry.module).href))) {
      const prefix = `${entry.name} ${name}`
      lines.push(prefix)
      const isRecord = typeof value === 'object' && value !== null && !(Symbol.iterator in value)
      if (isRecord || typeof value === 'function') lines.push(...membersOf(value).map((member) => `${prefix}.${member}`))
      if (typeof value === 'function' && value.prototype) lines.push(...membersOf(value.prototype).map((member) => `${prefix}#${member}`))
    }
  }
  return lines.sort()
}
