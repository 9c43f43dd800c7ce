// Replaces `import.meta.url` in dist/chunks, which a user's bundler may copy into a file elsewhere. The chunks use that URL to find the
// package's dependencies, the daemons' program and the dashboard's files, so it must lead to the installed package.
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

const PATH_IN_PACKAGE = 'dist/chunks/installed-url.js'

function locate(): string {
  // In a CommonJS bundle, `import.meta` is empty.
  const own = import.meta.url ?? pathToFileURL(__filename).href
  if (own.endsWith(`/${PATH_IN_PACKAGE}`)) return own
  try {
    return new URL(PATH_IN_PACKAGE, pathToFileURL(createRequire(own).resolve('sepiola/package.json'))).href
  } catch (error) {
    // The bundle of a client needs no file of the package.
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return own
    throw error
  }
}

export const installedUrl = locate()
