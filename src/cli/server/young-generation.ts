// Sizes a server's young generation for its memory limit. V8 reads that size only when a process starts, so the command may run again.
// This file therefore changes nothing, and reads nothing that cannot be read twice, such as a pipe.
import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { serverSemiSpaceMib } from '../../../cluster/internal.ts'
import { hasCluster, readLayout } from '../../../cluster/mod.ts'
import { canResizeSemiSpace, restartWithSemiSpace } from '../../env/node/process/memory-settings.ts'
import { folderOf, parseServerArguments, plainOptions, type ServerArguments } from './arguments.ts'
import { surveyServerFolder } from './folder.ts'
import { Variables } from './variables.ts'

/** Returns the limit that is given or saved. */
function limitOf({ flags, args }: ServerArguments, variables: Variables): number | undefined {
  const { memoryBytes } = plainOptions(flags, variables, process.env)
  if (memoryBytes !== undefined) return memoryBytes
  const volumes = args.length > 0 ? args : (variables.find('VOLUMES')?.value.trim().split(/\s+/) ?? [])
  const { dataDir } = surveyServerFolder(resolve(folderOf(volumes)))
  return hasCluster(dataDir) ? readLayout(dataDir).memoryBytes : undefined
}

/** Returns only if the size stays as it is. @throws the errors that the server's start would throw for the same arguments. */
export function sizeYoungGeneration(argv: readonly string[]): void {
  const file = process.env['SEPIOLA_CONFIG_ENV_FILE'] || process.env['MINIO_CONFIG_ENV_FILE']
  if (!canResizeSemiSpace() || (file && !(existsSync(file) && statSync(file).isFile()))) return
  restartWithSemiSpace(serverSemiSpaceMib(limitOf(parseServerArguments(argv), new Variables(process.env))))
}
