// Stubs for the Node APIs that browsers lack and simulated runs do not need. Each throws an error with its name when used.

export const unsupportedError = (name: string): Error => new Error(`${name} is not available in the laboratory because it requires Node`)

/** May be imported and extended, but neither called nor constructed. */
export function unsupported(name: string): () => never {
  return function refuse() {
    throw unsupportedError(name)
  }
}
