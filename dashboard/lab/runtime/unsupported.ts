// Stand-ins for the parts of Node that a browser lacks and no simulated run needs. Each fails by its name when it is used.

export const unsupportedError = (name: string): Error => new Error(`${name} does not run in the laboratory: it needs Node`)

/** May be imported and extended, but neither called nor constructed. */
export function unsupported(name: string): () => never {
  return function refuse() {
    throw unsupportedError(name)
  }
}
