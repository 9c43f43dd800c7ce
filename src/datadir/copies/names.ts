// The names of the files that stand beside a small file. They have the form of temporary files (contents.ts), so older releases count them
// as their own, and remove them together with the original.

/** The checksummed copy. */
export const copyPathOf = (path: string): string => `${path}.00000000-0000-0000-0000-000000000000`

export const withCopies = (paths: readonly string[]): string[] => paths.flatMap((path) => [path, copyPathOf(path)])

/** The content that was last set aside, in case the user wants it back. */
export const keptPathOf = (path: string): string => `${path}.ffffffff-ffff-ffff-ffff-ffffffffffff`
