// Parses the sizes in command-line flags.
export { parseSize } from '../../base/mod.ts'
