// ImageEntry: an image or snapshot as listed by `rbd ls -l`. Also defines the name and size fields of the forms.

import { imageSpec } from '../command-args.ts'
import type { Input } from '../form.tsx'
import { text } from '../texts.ts'

export interface ImageEntry {
  readonly image: string
  readonly size: number
  readonly snapshot?: string
  readonly protected?: 'true' | 'false'
  readonly parent?: { readonly pool: string; readonly pool_namespace: string; readonly image: string; readonly snapshot: string }
}

export const parentOf = ({ parent }: ImageEntry): string | undefined =>
  parent && imageSpec({ pool: parent.pool, namespace: parent.pool_namespace }, `${parent.image}@${parent.snapshot}`)

export const nameInput = (first = ''): Input => ({ label: text.name, first, hint: text.nameHint, pattern: '[^\\/@]+' })
export const sizeInput = (first = ''): Input => ({ label: text.size, first, hint: text.sizeHint })
