// The changes that a closed store needs before LevelDB may open it. They are collected first, and applied only once the store is known to open.
import { open } from 'node:fs/promises'
import type { StoreFolder } from './folder.ts'
import { type Replacement, replaceFiles } from './writing.ts'

export interface Changes {
  /** Each leaves a store that can be repaired again, so a crash may interrupt them. */
  readonly replacements: Replacement[]
  /** They remove only what has never been durable, and need no space. */
  readonly truncations: { readonly path: string; readonly length: number }[]
  /** A noun phrase for each damaged file that loses nothing. */
  readonly repairs: string[]
}

export const noChanges = (): Changes => ({ replacements: [], truncations: [], repairs: [] })

export const joinChanges = (...all: Changes[]): Changes => ({
  replacements: all.flatMap(({ replacements }) => replacements),
  truncations: all.flatMap(({ truncations }) => truncations),
  repairs: all.flatMap(({ repairs }) => repairs),
})

export async function applyChanges(folder: StoreFolder, { replacements, truncations }: Changes): Promise<void> {
  await replaceFiles(folder.path, replacements)
  for (const { path, length } of truncations) {
    const file = await open(path, 'r+')
    await file.truncate(length).finally(() => file.close())
  }
}
