// Runs Rolldown with the options that all bundles share.
import { build, type InputOptions, type OutputChunk, type OutputOptions } from 'rolldown'
import { manifest, root } from './manifest.ts'

export async function bundle(input: InputOptions, output: OutputOptions): Promise<OutputChunk[]> {
  const built = await build({
    cwd: root,
    platform: 'node',
    transform: { target: 'node22', define: { SEPIOLA_VERSION: JSON.stringify(manifest.version) } },
    // A process then loads only the files that it uses, instead of all that a mod.ts exports.
    treeshake: { moduleSideEffects: false },
    checks: { ineffectiveDynamicImport: false, bundlerTimings: false },
    onLog: (level, log, report) => report(level === 'warn' ? 'error' : level, log),
    ...input,
    // V8 keeps each source in memory, with two bytes per character unless all characters fit in one.
    output: { comments: false, charset: 'ascii', keepNames: true, topLevelVar: true, sourcemapExcludeSources: true, ...output },
  })
  return built.output.filter((file) => file.type === 'chunk')
}
