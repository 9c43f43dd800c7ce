// Synchronous compilation of WebAssembly, so that modules can use it while they load.

/** The parts of WebAssembly used here, which Node's types omit. */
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

/** @returns a factory for instances, each with its own memory. */
export function compile<Exports>(base64: string): () => Exports {
  const module = new WebAssembly.Module(Buffer.from(base64, 'base64'))
  return () => new WebAssembly.Instance(module).exports as Exports
}
export const instantiate = <Exports>(base64: string): Exports => compile<Exports>(base64)()
