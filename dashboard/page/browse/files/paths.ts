// Path helpers for the file browser.

/** Absolute, without `.`, `..` and empty parts. */
export function resolve(folder: string, path = ''): string {
  const parts: string[] = []
  for (const part of (path.startsWith('/') ? path : `${folder}/${path}`).split('/')) {
    if (part === '..') parts.pop()
    else if (part !== '' && part !== '.') parts.push(part)
  }
  return `/${parts.join('/')}`
}

export const parentOf = (path: string): string => resolve(path, '..')
export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
export const isInSnapshot = (path: string): boolean => path.split('/').includes('.snap')
