// Compiles WebAssembly while its module loads, so that nobody has to wait for it.

/** What of it is used here: Node's types leave it out. */
declare global {
  namespace WebAssembly {
    class Module {
      constructor(bytes: Uint8Array)
    }
    class Instance {
      constructor(module: Module)
      readonly exports: object
    }
  }
}

/** @returns what makes an instance, each with a memory of its own. */
export function compile<Exports>(base64: string): () => Exports {
  const module = new WebAssembly.Module(Buffer.from(base64, 'base64'))
  return () => new WebAssembly.Instance(module).exports as Exports
}
export const instantiate = <Exports>(base64: string): Exports => compile<Exports>(base64)()
