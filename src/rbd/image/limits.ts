// The waits of image calls, as `limitedCall` and `limitedStream` take them.
import type { LimitedWait } from '../../librados/call-limits.ts'
import type { IoCtx } from '../../librados/types.ts'

/** A call on an open image. After an abort, `Image.close` waits for the rest of it. */
export const onImage = ({ client, poolName }: IoCtx): LimitedWait => ({ client, what: `an image in pool ${poolName}` })
/** A call that opens images. After an abort, it closes them again. */
export const openingImages = (io: IoCtx): LimitedWait => ({ ...onImage(io), cleansUp: true })
