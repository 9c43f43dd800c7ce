// Compares what an interface returns after a power cut with what it had acknowledged.
import { forEachLimit } from '../../src/base/mod.ts'
import type { Api } from './apis.ts'
import { type Change, contentOf, describe, isRemoval } from './content.ts'

const READERS = 32
const ANSWER_MS = 90_000

const inTime = <T>(what: string, work: Promise<T>): Promise<T> => {
  let timer: NodeJS.Timeout
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: no answer for ${ANSWER_MS / 1000} s`)), ANSWER_MS)
  })
  return Promise.race([work, late]).finally(() => clearTimeout(timer))
}

/** The change after the last acknowledged change may or may not have been made. */
const allowedAfter = (promised: Change): Change[] =>
  /-n\d+$/.test(promised.key) ? [promised] : [promised, { ...promised, version: promised.version + 1 }]

/** @param listed the keys before and after all reads. @returns undefined if the key is as promised. */
function listingProblem(promised: Change, exists: boolean, listed: readonly (ReadonlySet<string> | undefined)[]): string | undefined {
  const [before, after] = listed.map((keys) => keys?.has(promised.key) ?? exists)
  if (!exists) return before || after ? 'is in the list, and not there' : undefined
  if (!after) return 'is missing in the list after it was read'
  // An unacknowledged PUT need not be listed until it has been read (docs/internals/s3.md, "Writer sessions").
  return before || isRemoval(promised) ? undefined : 'is missing in the list'
}

/** Returns a description of everything that is lost or wrong. */
export async function verifyApi(name: string, opening: Promise<Api>, promised: readonly Change[]): Promise<string[]> {
  const problems: string[] = []
  const report = ({ key, version }: Change, problem: string | undefined): void => {
    if (problem !== undefined) problems.push(`${key}, acknowledged at version ${version}: ${problem}`)
  }
  try {
    const api = await inTime('open', opening)
    const list = () => inTime('list', Promise.resolve(api.list?.()))
    const listed = [await list()]
    const existence = new Map<Change, boolean>()
    await forEachLimit(promised, READERS, async (change) => {
      const found = await inTime('read', api.read(change.key)).catch((error: Error) => error)
      if (found instanceof Error) return report(change, found.message)
      const isAllowed = allowedAfter(change).some((allowed) => (isRemoval(allowed) ? !found : found && contentOf(allowed).equals(found)))
      if (isAllowed) existence.set(change, found !== undefined)
      else report(change, found ? `is ${describe(found)}` : 'is gone')
    })
    listed.push(await list())
    for (const [change, exists] of existence) report(change, listingProblem(change, exists, listed))
    await inTime('close', Promise.resolve(api.close?.()))
  } catch (error) {
    problems.push(`${name}: ${(error as Error).message}`)
  }
  return problems
}
