// Synchronous compilation of WebAssembly, so that modules can use it while they load.
import { SepiolaError } from './errors.ts'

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

/** A module's bytes, or their base64 text. */
type Binary = Uint8Array | string

function moduleOf(binary: Binary): WebAssembly.Module {
  try {
    return new WebAssembly.Module(typeof binary === 'string' ? Buffer.from(binary, 'base64') : binary)
  } catch (cause) {
    if (!('WebAssembly' in globalThis))
      throw new SepiolaError('EOPNOTSUPP', 'Sepiola needs WebAssembly, which is disabled: start the runtime without --jitless', { cause })
    // The modules are valid, so only a missing feature makes them fail to compile.
    if ((cause as Error).name !== 'CompileError') throw cause
    const remedy = "In a virtual machine, choose a newer processor model, such as 'host' or 'x86-64-v2' instead of 'qemu64' or 'kvm64'"
    throw new SepiolaError('EOPNOTSUPP', `Sepiola needs a processor with SIMD instructions for WebAssembly: SSE 4.1 on x86. ${remedy}`, {
      cause,
    })
  }
}

/** @returns a factory for instances, each with its own memory. @throws SepiolaError EOPNOTSUPP if this machine cannot run the module. */
export function compile<Exports>(binary: Binary): () => Exports {
  const module = moduleOf(binary)
  return () => new WebAssembly.Instance(module).exports as Exports
}
export const instantiate = <Exports>(binary: Binary): Exports => compile<Exports>(binary)()
