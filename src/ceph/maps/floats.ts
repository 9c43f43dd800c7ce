// Codecs for floating-point numbers, which occur only in maps.
import { type Codec, converted, raw } from '../encoding/mod.ts'

const float = (Floats: Float32ArrayConstructor | Float64ArrayConstructor): Codec<number> =>
  converted(
    raw(Floats.BYTES_PER_ELEMENT),
    (bytes) => new Floats(new Uint8Array(bytes).buffer)[0]!,
    (value) => new Uint8Array(Floats.of(value).buffer),
  )
export const f32 = float(Float32Array)
export const f64 = float(Float64Array)
