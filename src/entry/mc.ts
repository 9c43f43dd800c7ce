// The `mc` program of the container image. It connects the process's arguments and output to the command.
import { runMc } from '../cli/mc/run.ts'

// The reader has closed the pipe, as in `mc ls local | grep -q photos`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1))
process.exitCode = await runMc(process.argv.slice(2), process.env, process)
