// Declares an `rbd` command, and has the arguments and flags that several of them share.
import {
  type Command,
  type CommandLine,
  command,
  type Declaration,
  type Flags,
  HIDDEN_SWITCH,
  HIDDEN_VALUE,
  type NoFlags,
  type Session,
} from '../common/declaration.ts'

export const IMAGE = "[POOL/[NAMESPACE/]]IMAGE; the default pool is 'rbd'"
export const SNAPSHOT = "[POOL/[NAMESPACE/]]IMAGE and the snapshot name; the default pool is 'rbd'"
export const DESTINATION = 'the new image, in the same form as IMAGE'
export const FEATURE = 'layering, exclusive-lock, object-map, fast-diff, deep-flatten, journaling or data-pool'
export const POOL = 'the pool name'

/** These can replace the parts of IMAGE, and may precede the command. */
export const SPEC_FLAGS = {
  pool: { short: 'p', value: 'POOL', help: "the pool (default: 'rbd')" },
  namespace: { value: 'NAMESPACE', help: 'the namespace' },
  image: { value: 'IMAGE', help: 'the image name' },
  snap: { value: 'SNAP', help: 'the snapshot name' },
}
const SHARED_FLAGS = { ...SPEC_FLAGS, 'no-progress': HIDDEN_SWITCH, 'pretty-format': HIDDEN_SWITCH }

export const DESTINATION_FLAGS = { 'dest-pool': HIDDEN_VALUE, 'dest-namespace': HIDDEN_VALUE, dest: HIDDEN_VALUE }
export const CREATE_FLAGS = {
  'object-size': { value: '4M', help: 'the size of the RADOS objects that store the image' },
  order: { value: '22', help: 'the object size as a power of two; 22 means 4M; an alternative to --object-size' },
  'image-feature': {
    value: 'FEATURE',
    isRepeatable: true,
    help: `enable this feature instead of the default features; can be repeated\n${FEATURE}`,
  },
  'image-shared': { help: 'allow concurrent writers by disabling the features that need the exclusive lock' },
  'stripe-unit': { value: 'B', help: 'the stripe unit in bytes, with --stripe-count' },
  'stripe-count': { value: 'N', help: 'the number of objects in a stripe, with --stripe-unit' },
  'data-pool': { value: 'POOL', help: 'a separate pool for the image data, which may be erasure-coded' },
  'image-format': HIDDEN_VALUE,
} as const

export type RbdCall<F extends Flags = NoFlags> = CommandLine<F & typeof SHARED_FLAGS> & Session

/** Flags can replace most arguments, so the parser requires only `minArguments` of them. */
export const rbdCommand = <const F extends Flags = NoFlags>(declaration: Declaration<F, typeof SHARED_FLAGS>): Command =>
  command({ prefix: 'sepiola rbd', sharedFlags: SHARED_FLAGS, minArguments: 0, ...declaration })
