// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.
import {
  MAX_ATTR_NAME_BYTES,
  MAX_ATTR_VALUE_BYTES,
  MAX_COLLECTION_ID_BYTES,
  MAX_NAME_BYTES,
  MAX_NAMESPACE_BYTES,
  MAX_OBJECT_BYTES,
  MAX_OMAP_KEY_BYTES,
  MAX_OMAP_VALUE_BYTES,
} from './order.ts'
import type { WireBytes } from './types.ts'

/** @deprecated Use `WireBytes`. */
export type Travelled = WireBytes

// The limits have only these names in the public interface.
export const maxAttrNameBytes = MAX_ATTR_NAME_BYTES
export const maxAttrValueBytes = MAX_ATTR_VALUE_BYTES
export const maxCollectionIdBytes = MAX_COLLECTION_ID_BYTES
export const maxNameBytes = MAX_NAME_BYTES
export const maxNamespaceBytes = MAX_NAMESPACE_BYTES
/** The largest offset that any op may reach. It is far above the default of osd_max_object_size_bytes. */
export const maxObjectBytes = MAX_OBJECT_BYTES
export const maxOmapKeyBytes = MAX_OMAP_KEY_BYTES
export const maxOmapValueBytes = MAX_OMAP_VALUE_BYTES
