// The kinds of RBD task: the checks when a task is added, and its work.
//
// A task addresses its pool and image by id. It therefore never touches another image that has taken the name in the meantime, which
// matters when a finished task runs again after a change of leader.
import { SepiolaError, unless } from '../../base/mod.ts'
import type { IoCtx } from '../../librados/mod.ts'
import { Image, type LongCallOptions, RBD } from '../../rbd/mod.ts'
import { removeImageWithId } from '../../rbd/pool/remove.ts'
import { lookUpName } from '../../rbd/records/directory.ts'
import { lookUpTrashed } from '../../rbd/records/trash.ts'
import { reworded } from '../results.ts'

export interface TaskAction {
  /** The argument that names the image. */
  readonly argument: 'image_spec' | 'image_id_spec'
  describe(spec: string): string
  /** Returns the image's id, and the reason why no task can be added for it, if there is one. Returns undefined if it does not exist. */
  inspect(io: IoCtx, image: string, spec: string): Promise<{ id: string; refusal?: SepiolaError | undefined } | undefined>
  /** Completes the work, even after an interrupted attempt. @throws ENOENT if the image is gone. */
  run(io: IoCtx, id: string, options: LongCallOptions): Promise<void>
}

async function inspectImage(io: IoCtx, name: string, refusalOf: (image: Image) => SepiolaError | undefined) {
  await using image = await unless(Image.open(io, name, { readOnly: true }), 'ENOENT')
  return image && { id: image.id, refusal: refusalOf(image) }
}

export const taskActions = {
  remove: {
    argument: 'image_spec',
    describe: (spec) => `Removing image ${spec}`,
    inspect: (io, name, spec) =>
      inspectImage(io, name, (image) =>
        image.snapshots().length > 0 ? new SepiolaError('EBUSY', `Image ${spec} has snapshots`) : undefined,
      ),
    async run(io, id, options) {
      const name = await lookUpName(io, id)
      if (name === undefined) throw new SepiolaError('ENOENT', 'Image does not exist')
      await removeImageWithId(io, name, id, options)
    },
  },
  'trash remove': {
    argument: 'image_id_spec',
    describe: (spec) => `Removing image ${spec} from trash`,
    inspect: async (io, id) => (await unless(lookUpTrashed(io, id), 'ENOENT')) && { id },
    run: (io, id, options) => reworded(RBD.trash.remove(io, id, options), 'ENOENT', 'Image does not exist'),
  },
  flatten: {
    argument: 'image_spec',
    describe: (spec) => `Flattening image ${spec}`,
    inspect: (io, name, spec) =>
      inspectImage(io, name, (image) =>
        hasParent(image) ? undefined : new SepiolaError('ENOENT', `Image ${spec} does not have a parent`),
      ),
    async run(io, id, options) {
      await using image = await Image.open(io, (await lookUpName(io, id)) ?? id, { id })
      if (hasParent(image)) await image.flatten(options)
    },
  },
} as const satisfies Record<string, TaskAction>
export type ActionName = keyof typeof taskActions

const hasParent = (image: Image): boolean => image.session.header.parent?.headOverlap !== undefined
