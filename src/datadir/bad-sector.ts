// Tells a read error that means damage from an error that means an obstacle, such as a missing permission or too many open files.

/** File systems with checksums report a bad sector with codes of their own, of which Node knows only some. */
export function isBadSector(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException
  return ['EIO', 'ENODATA', 'EBADMSG', 'EILSEQ'].includes(code) || code.toUpperCase().startsWith('UNKNOWN')
}
